package dev.pinfold.cli.client.pins;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.PinPaths;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.model.GoDuration;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Mixin that prints a changed pin, either immediately or after it reaches its target status.
final class PinWaitOptions {

  private static final Duration EVERY = Duration.ofMillis(500);

  @Option(
      names = {"-w", "--wait"},
      description = "Wait until the operation succeeds on all allocated peers or fails on one.")
  boolean wait;

  @Option(
      names = {"--wt", "--wait-timeout"},
      paramLabel = "TIME",
      defaultValue = "0",
      description =
          "Timeout for --wait, in seconds or as a duration such as 5m (default: 0, no timeout).")
  String timeout = "0";

  /// Suppresses the status that is printed for callers that use ipfs-cluster-ctl's `--enc` option.
  @Option(
      names = {"--ns", "--no-status"},
      hidden = true)
  boolean noStatus;

  /// Prints a pin that was changed.
  ///
  /// @param pin the server's response, or null if it was empty
  /// @param wanted the target status: `pinned` or `unpinned`
  /// @return `code`, or a failure code if waiting failed
  ExitCode print(
      ApiClient cluster, @Nullable JsonNode pin, String wanted, CommonOptions common, ExitCode code)
      throws InterruptedException {
    if (pin == null) {
      return code;
    }
    PinPrinter printer = new PinPrinter(common.output());
    String cid = pin.path("cid").asText();
    if (wait) {
      return until(cluster, cid, printer, common, wanted, code);
    }
    JsonNode info =
        common.speaksClusterCtl() && !noStatus ? cluster.ask("GET", PinPaths.of(cid), null) : null;
    if (info == null) {
      printer.pin(pin);
    } else {
      printer.info(info);
    }
    return code;
  }

  private ExitCode until(
      ApiClient cluster,
      String cid,
      PinPrinter printer,
      CommonOptions common,
      String wanted,
      ExitCode code)
      throws InterruptedException {
    Duration longest = timeout(common);
    common.interruption().watch();
    long start = System.nanoTime();
    while (true) {
      JsonNode info = cluster.ask("GET", PinPaths.of(cid), null);
      boolean done = info != null && !info.path("peer_map").isEmpty();
      boolean failed = false;
      if (info != null) {
        for (JsonNode peer : info.path("peer_map")) {
          String status = peer.path("status").asText();
          // An unavailable peer may recover, so keep waiting.
          failed |= status.endsWith("_error") && !status.equals("cluster_error");
          done &= status.equals(wanted) || status.equals("remote") || status.equals("sharded");
        }
      }
      boolean late = !longest.isZero() && System.nanoTime() - start > longest.toNanos();
      if (info != null && (done || failed || late)) {
        printer.info(info);
        return done ? code : ExitCode.FAILED;
      }
      if (common.interruption().await(EVERY)) {
        return ExitCode.INTERRUPTED;
      }
    }
  }

  private Duration timeout(CommonOptions common) {
    try {
      return GoDuration.parse(timeout.matches("\\d+") ? timeout + "s" : timeout);
    } catch (ProblemException e) {
      throw common.usage("--wait-timeout must be a number of seconds or a duration such as 5m");
    }
  }
}
