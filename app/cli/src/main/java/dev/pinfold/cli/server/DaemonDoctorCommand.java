package dev.pinfold.cli.server;

import dev.pinfold.cli.command.Address;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.TokenFile;
import dev.pinfold.content.kubo.ApiSecret;
import dev.pinfold.node.doctor.Finding;
import dev.pinfold.node.doctor.KuboCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pinfold doctor` in the agent's package, where it checks only an IPFS daemon. [DoctorCommand]
/// adds the checks of a server.
@Command(
    name = "doctor",
    description =
        "Checks the version and settings of an IPFS daemon, by default at 127.0.0.1:5001.")
public sealed class DaemonDoctorCommand implements Callable<Integer> permits DoctorCommand {

  private static final int DAEMON_PORT = 5001;

  @Mixin CommonOptions common = new CommonOptions();

  @Option(
      names = "--ipfs",
      paramLabel = "ADDRESS",
      description =
          "Check only the IPFS daemon with this RPC API, such as 127.0.0.1:5001 or /unix/run/ipfs.sock.")
  @Nullable String ipfs;

  @Option(
      names = "--ipfs-authorization-file",
      paramLabel = "FILE",
      description = "A file containing an AuthSecret from the daemon's API.Authorizations.")
  @Nullable Path ipfsAuthorizationFile;

  @Override
  public Integer call() throws IOException {
    String api = Objects.requireNonNullElse(ipfs, "127.0.0.1");
    Address daemon = api.startsWith("/unix/") ? Address.of(api) : Address.typed(api, DAEMON_PORT);
    String secret = TokenFile.line(ipfsAuthorizationFile);
    if (secret == null && daemon.credentials() != null) {
      secret = "basic:" + daemon.credentials();
    }
    return print(KuboCheck.examine(daemon.uri(), secret == null ? null : ApiSecret.header(secret)));
  }

  /// Prints findings, and returns the exit code.
  final int print(List<Finding> findings) {
    Output output = common.output();
    boolean failed = false;
    for (Finding finding : findings) {
      failed |= finding.status() == Finding.Status.FAILED;
      if (output.isJson()) {
        output.json(finding);
      } else {
        output.line(
            String.format(
                "%-8s %-16s %s",
                finding.status().name().toLowerCase(Locale.ROOT),
                finding.subject(),
                finding.found()));
        if (!finding.advice().isEmpty()) {
          output.line(" ".repeat(26) + finding.advice());
        }
      }
    }
    return (failed ? ExitCode.FAILED : ExitCode.DONE).number();
  }
}
