package dev.pinfold.cli.client;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.tls.TlsFailure;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.NextStep;
import dev.pinfold.content.http.Response.TlsRequiredException;
import dev.pinfold.node.config.AdminConfig;
import dev.pinfold.node.config.NodeConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `pinfold wait`.
@Command(
    name = "wait",
    description = "Waits until a server is ready.",
    footer = {
      "",
      "Examples:",
      "  pinfold serve & pinfold wait && pinfold import state.json",
      "  pinfold wait --timeout 600"
    })
public final class WaitCommand extends ClientCommand {

  private static final Duration EVERY = Duration.ofMillis(200);

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description = "Maximum time to wait (default: 60).")
  int timeoutSeconds;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Wait for the local server that has this configuration.")
  @Nullable Path config;

  @Option(
      names = "--shards",
      description = "Also wait until the server's shard replicas have caught up after its start.")
  boolean shards;

  @Override
  protected ExitCode run() throws InterruptedException {
    AdminConfig configured = config == null ? null : NodeConfig.read(config, Map.of()).admin();
    long start = System.nanoTime();
    while (true) {
      ProblemException missing =
          missing(configured == null ? server.admin() : server.admin(configured));
      if (missing == null) {
        return ExitCode.DONE;
      }
      if (System.nanoTime() - start > Duration.ofSeconds(timeoutSeconds).toNanos()) {
        Problem problem = missing.problem();
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.UNAVAILABLE,
                    ErrorCodes.SERVER_NOT_READY,
                    "the server is not ready after "
                        + timeoutSeconds
                        + " seconds: "
                        + problem.message())
                .with(NextStep.DETAIL, "check the server's log, or run pinfold doctor"),
            missing);
      }
      if (common.interruption().await(EVERY)) {
        return ExitCode.INTERRUPTED;
      }
    }
  }

  /// Returns the reason why the server is not ready, or null if it is ready.
  ///
  /// @throws ProblemException if the failure is permanent
  private @Nullable ProblemException missing(ApiClient admin) {
    try {
      admin.ask("GET", shards ? "/health/ready?shards" : "/health/ready", null);
      return null;
    } catch (ProblemException e) {
      boolean passes =
          e.problem().kind() == Problem.Kind.UNAVAILABLE
              && !(e.getCause() instanceof TlsRequiredException)
              && (e.getCause() == null || TlsFailure.of(e.getCause()) == null);
      if (!passes) {
        throw e;
      }
      return e;
    }
  }
}
