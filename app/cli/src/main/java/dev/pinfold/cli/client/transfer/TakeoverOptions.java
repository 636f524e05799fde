package dev.pinfold.cli.client.transfer;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ServerOptions;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.TokenFile;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The option group for importing from a running IPFS Cluster.
final class TakeoverOptions {

  @Option(
      names = "--from",
      paramLabel = "URL",
      required = true,
      description = "Import from the running IPFS Cluster whose REST API is at URL.")
  String from = "";

  @Option(
      names = "--basic-auth-file",
      paramLabel = "FILE",
      description = "A file that contains USER:PASSWORD for the source cluster.")
  @Nullable Path credentials;

  @Option(
      names = "--follow",
      description = "Keep syncing changes until interrupted, then compare all pins.")
  boolean follow;

  @Option(
      names = "--every",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description = "The interval between rounds of --follow (default: 60).")
  int seconds = 60;

  @Option(
      names = "--state",
      paramLabel = "DIRECTORY",
      description =
          "The directory for the source cluster's last listing (default:"
              + " ./pinfold-from-HOST-PORT).")
  @Nullable Path state;

  /// Runs the import.
  ///
  /// @param parameters the query parameters of the import
  ExitCode run(
      CommonOptions common,
      ServerOptions server,
      Map<String, @Nullable Object> parameters,
      ImportReport report)
      throws IOException, InterruptedException {
    URI old = uri();
    if (seconds < 1) {
      throw common.usage("--every must be at least 1");
    }
    if (credentials != null) {
      server.checkEncryption(old);
    }
    Path directory =
        state == null ? Path.of("pinfold-from-" + old.getHost() + "-" + old.getPort()) : state;
    SourceCluster cluster = new SourceCluster(old, TokenFile.line(credentials));
    try (TakeoverState kept =
        TakeoverState.open(directory, old + " to " + server.adminAddress(), parameters)) {
      Takeover takeover =
          new Takeover(old.toString(), cluster, server.admin(), parameters, kept, common, report);
      return follow ? takeover.follow(Duration.ofSeconds(seconds)) : takeover.once();
    }
  }

  private URI uri() {
    try {
      URI uri = URI.create(from.replaceFirst("/+$", ""));
      if (("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))
          && uri.getHost() != null
          && uri.getUserInfo() == null) {
        return uri;
      }
    } catch (IllegalArgumentException _) {
      // Reported below, like any other invalid address.
    }
    throw new ProblemException(
        Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.INVALID_HOST,
                "--from must be a URL without credentials, such as http://127.0.0.1:9094")
            .with("address", from.replaceFirst("//[^/@]*@", "//")));
  }
}
