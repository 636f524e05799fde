package dev.pinfold.cli.client.pins;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.client.ApiClient;
import dev.pinfold.cli.client.PinPaths;
import dev.pinfold.cli.client.ServerOptions;
import dev.pinfold.cli.client.WaitTimeout;
import dev.pinfold.cli.command.CommonOptions;
import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Interruption;
import dev.pinfold.model.GoDuration;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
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

  /// Prints an owner's request that was added, with `--wait` after it is pinned or has failed.
  ///
  /// @return `code`, or a failure code if waiting failed
  ExitCode print(OwnerRequests own, JsonNode request, CommonOptions common, ExitCode code)
      throws InterruptedException {
    if (!wait) {
      new PinPrinter(common.output()).request(request);
      return code;
    }
    String cid = request.path("cid").asText();
    JsonNode current =
        await(
            cid,
            common,
            () ->
                own.ofCid(cid).stream()
                    .filter(each -> each.path("id").equals(request.path("id")))
                    .findFirst()
                    .orElse(MissingNode.getInstance()),
            each -> !List.of("queued", "pinning").contains(each.path("status").asText()));
    PinPrinter printer = new PinPrinter(common.output());
    if (current.isMissingNode()) {
      printer.unpinned(cid);
    } else {
      printer.request(current);
    }
    String failure =
        switch (current.path("status").asText()) {
          case "pinned" -> null;
          case "failed" -> current.path("error").asText("the request has failed");
          case "" -> "the request has expired or was removed";
          default -> "the wait timed out";
        };
    if (failure == null) {
      return code;
    }
    common.output().note(cid + " is not pinned: " + failure);
    return ExitCode.FAILED;
  }

  /// Polls a status until it is final or the timeout expires, and returns the last one.
  private JsonNode await(
      String cid, CommonOptions common, Supplier<JsonNode> poll, Predicate<JsonNode> isFinal)
      throws InterruptedException {
    common.interruption().watch();
    while (true) {
      JsonNode status;
      try {
        status = poll.get();
      } catch (ProblemException e) {
        common.output().note(statusUnknown(cid));
        throw e;
      }
      if (isFinal.test(status) || timer.hasExpired()) {
        // The next CID has the whole timeout again.
        timer.start(limit);
        return status;
      }
      if (common.interruption().await(EVERY)) {
        throw new ProblemException(Interruption.problem("interrupted"));
      }
    }
  }

  private ExitCode until(
      ApiClient cluster,
      String cid,
      PinPrinter printer,
      CommonOptions common,
      String wanted,
      ExitCode code)
      throws InterruptedException {
    Set<String> reported = new HashSet<>();
    JsonNode info =
        await(
            cid,
            common,
            () -> cluster.get(PinPaths.of(cid)),
            each -> {
              List<String> statuses = statuses(each);
              String delay = delay(statuses, wanted, cid);
              if (delay != null && reported.add(delay)) {
                common.output().note(cid + " " + delay);
              }
              return isDone(statuses, wanted)
                  || hasFailed(statuses)
                  || obstacle(statuses, wanted) != null;
            });
    printer.info(info);
    List<String> statuses = statuses(info);
    if (isDone(statuses, wanted)) {
      return code;
    }
    String obstacle = obstacle(statuses, wanted);
    if (obstacle != null) {
      common.output().note(cid + " " + obstacle);
    } else if (!hasFailed(statuses)) {
      common.output().note(cid + " is not " + wanted + " on all of its peers: the wait timed out");
    }
    return ExitCode.FAILED;
  }

  private static boolean isUnallocated(List<String> statuses, String wanted) {
    return wanted.equals("pinned") && statuses.stream().allMatch("remote"::equals);
  }

  private static boolean isDone(List<String> statuses, String wanted) {
    return !statuses.isEmpty()
        && !isUnallocated(statuses, wanted)
        && List.of(wanted, "remote", "sharded").containsAll(statuses);
  }

  /// An unavailable peer (`cluster_error`) may recover, so it is not a failure.
  private static boolean hasFailed(List<String> statuses) {
    return statuses.stream()
        .anyMatch(status -> status.endsWith("_error") && !status.equals("cluster_error"));
  }

  /// Returns why the wait may take long, or null.
  private static @Nullable String delay(List<String> statuses, String wanted, String cid) {
    if (isUnallocated(statuses, wanted)) {
      return "is not allocated to any peer yet; see pinfold peer ls";
    }
    return statuses.contains("cluster_error")
        ? "waits for an unavailable peer; see pinfold pin status " + cid
        : null;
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
