package dev.pinfold.cli.client.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.DurationText;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.ServerOptions;
import dev.pinfold.cli.client.WaitTimeout;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cli.command.Progress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options and the polling of commands that can wait for background work on the server.
final class WaitOptions {

  private static final Duration INTERVAL = Duration.ofMillis(250);

  /// The work survives a restart or a failover, so the command does too.
  private static final Duration OUTAGE_MAX = Duration.ofMinutes(2);

  @Option(
      names = "--wait",
      description = "Wait until the work has finished, and show its progress.")
  boolean wait;

  @Option(
      names = "--wait-timeout",
      paramLabel = "DURATION",
      description = "Wait at most this long, and then exit with 1. The work continues.")
  @Nullable String timeout;

  private WaitTimeout timer = new WaitTimeout();
  private Set<String> reported = Set.of();

  /// Validates the options and starts the timer. Call it before the first request.
  void start(CommonOptions common, ServerOptions server) {
    timer = server.waitTimeout();
    if (timeout != null) {
      Duration limit = DurationText.parse(timeout);
      if (limit == null) {
        throw common.usage("--wait-timeout must be a duration, such as 90s or 2h");
      }
      timer.start(limit);
    }
  }

  boolean isRequested() {
    return wait || timeout != null;
  }

  /// Sleeps until the next poll, and returns false after the timeout.
  boolean pause(Output output) throws InterruptedException {
    if (timer.hasExpired()) {
      output.note("timed out; the server continues the work");
      return false;
    }
    Thread.sleep(INTERVAL);
    return true;
  }

  JsonNode get(ApiClient admin, String path) throws InterruptedException {
    long first = System.nanoTime();
    while (true) {
      try {
        return admin.get(path);
      } catch (ProblemException e) {
        Problem.Kind kind = e.problem().kind();
        if ((kind != Problem.Kind.UNAVAILABLE && kind != Problem.Kind.BUSY)
            || System.nanoTime() - first > OUTAGE_MAX.toNanos()
            || timer.hasExpired()) {
          throw e;
        }
        Thread.sleep(INTERVAL);
        admin.failOver();
      }
    }
  }

  /// Prints the reasons for a delay that are new since the last call.
  void report(List<String> reasons, Progress progress, Output output) {
    for (String reason : reasons) {
      if (!reason.isEmpty() && !reported.contains(reason)) {
        progress.close();
        output.note(reason);
      }
    }
    reported = Set.copyOf(reasons);
  }
}
