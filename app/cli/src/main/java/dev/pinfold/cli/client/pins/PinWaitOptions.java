package dev.pinfold.cli.client.pins;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.PinPaths;
import dev.pinfold.cli.client.ServerOptions;
import dev.pinfold.cli.client.WaitTimeout;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.model.GoDuration;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Mixin that prints a changed pin, either immediately or after it reaches its target status.
final class PinWaitOptions {

  private static final Duration EVERY = Duration.ofMillis(500);

  /// The statuses that a peer has only while some request wants the content.
  private static final Set<String> REQUESTED = Set.of("pin_queued", "pinning", "pinned");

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

  private WaitTimeout timer = new WaitTimeout();
  private @Nullable Duration limit;

  /// Validates the options and starts the timer. Call it before the first request.
  void start(CommonOptions common, ServerOptions server) {
    if (wait) {
      Duration given = timeout(common);
      limit = given.isZero() ? null : given;
      timer = server.waitTimeout();
      timer.start(limit);
    }
  }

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
      ExitCode result = until(cluster, cid, printer, common, wanted, code);
      // Each CID has the whole timeout.
      timer.start(limit);
      return result;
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
    common.interruption().watch();
    Set<String> reported = new HashSet<>();
    while (true) {
      JsonNode info;
      try {
        info = Objects.requireNonNull(cluster.ask("GET", PinPaths.of(cid), null));
      } catch (ProblemException e) {
        common.output().note(statusUnknown(cid));
        throw e;
      }
      List<String> statuses = statuses(info);
      boolean unallocated = wanted.equals("pinned") && statuses.stream().allMatch("remote"::equals);
      boolean done = !statuses.isEmpty() && !unallocated;
      boolean failed = false;
      for (String status : statuses) {
        // An unavailable peer may recover, so keep waiting.
        failed |= status.endsWith("_error") && !status.equals("cluster_error");
        done &= status.equals(wanted) || status.equals("remote") || status.equals("sharded");
      }
      if (unallocated || statuses.contains("cluster_error")) {
        String delay =
            unallocated
                ? " is not allocated to any peer yet; see pinfold peer ls"
                : " waits for an unavailable peer; see pinfold pin status " + cid;
        if (reported.add(delay)) {
          common.output().note(cid + delay);
        }
      }
      String obstacle = obstacle(statuses, wanted);
      if (done || failed || timer.hasExpired() || obstacle != null) {
        printer.info(info);
        if (obstacle != null) {
          common.output().note(cid + " " + obstacle);
        } else if (!done && !failed) {
          common
              .output()
              .note(cid + " is not " + wanted + " on all of its peers: the wait timed out");
        }
        return done ? code : ExitCode.FAILED;
      }
      if (common.interruption().await(EVERY)) {
        return ExitCode.INTERRUPTED;
      }
    }
  }

  /// Returns the message for a wait that ends because the server does not report the status.
  static String statusUnknown(String cid) {
    return "the server has accepted the change of " + cid + ", but its status is unknown";
  }

  /// Returns the status on each peer. An unknown CID is unpinned even if there are no peers.
  private static List<String> statuses(JsonNode info) {
    return PinPrinter.isUnknown(info)
        ? List.of("unpinned")
        : info.path("peer_map").findValuesAsText("status");
  }

  /// Returns why the peers will not reach the status `wanted`, or null if they still can.
  private static @Nullable String obstacle(List<String> statuses, String wanted) {
    if (wanted.equals("pinned")) {
      return statuses.contains("unpinned")
          ? "will not be pinned: the request has expired, was removed, or exceeds a byte quota"
          : null;
    }
    return statuses.stream().anyMatch(REQUESTED::contains)
        ? "stays pinned: the request was removed, but another request or an unfinished replacement"
            + " keeps the content"
        : null;
  }

  private Duration timeout(CommonOptions common) {
    try {
      return GoDuration.parse(timeout.matches("\\d+") ? timeout + "s" : timeout);
    } catch (ProblemException e) {
      throw common.usage("--wait-timeout must be a number of seconds or a duration such as 5m");
    }
  }
}
