package dev.pinfold.cli.server;

import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Output;
import dev.pinfold.node.Parts;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.doctor.Doctor;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `pinfold doctor`.
@Command(
    name = "doctor",
    description =
        "Diagnoses problems with a server's setup. Checks the configuration, ports, disk,"
            + " clock and IPFS daemon, and suggests fixes.",
    footer = {
      "",
      "Examples:",
      "  pinfold doctor",
      "  pinfold doctor --config /etc/pinfold.yaml",
      "  pinfold doctor --ipfs 127.0.0.1:5001",
      "  pinfold doctor --print-config > pinfold.yaml",
      "  pinfold doctor --print-config --effective"
    })
public final class DoctorCommand extends DaemonDoctorCommand {

  @Mixin NodeOptions node = new NodeOptions();

  @Option(
      names = "--print-config",
      description = "Print a configuration file with every key, its default and its description.")
  boolean printConfig;

  @Option(
      names = "--effective",
      description =
          "Print the effective value of every key and its source: file, environment or command"
              + " line.")
  boolean effective;

  @Option(
      names = "--profile",
      paramLabel = "NAME",
      description =
          "Without --config or --data, check the server that \"pinfold init\" recorded in this"
              + " profile (default: \"default\").")
  @Nullable String profile;

  @Option(
      names = "--user",
      paramLabel = "NAME",
      description =
          "As root, check that this user can access the server's files (default: the owner of the"
              + " data directory).")
  @Nullable String user;

  /// Returns the configuration file to check, or null for the defaults.
  private @Nullable Path file() throws IOException {
    return node.file() != null || (profile == null && node.overrides().containsKey("data"))
        ? node.file()
        : ProfileConfiguration.find(profile, common.environment());
  }

  @Override
  public Integer call() throws IOException {
    Output output = common.output();
    if (printConfig || effective) {
      String text =
          effective ? NodeConfig.effective(file(), node.overrides()) : NodeConfig.reference();
      text.lines().forEach(output::line);
      return ExitCode.DONE.number();
    }
    if (ipfs != null) {
      return super.call();
    }
    if (ipfsAuthorizationFile != null) {
      throw common.usage("--ipfs-authorization-file requires --ipfs");
    }
    return print(new Doctor(Clock.systemUTC(), Parts.ALL, user).examine(file(), node.overrides()));
  }
}
