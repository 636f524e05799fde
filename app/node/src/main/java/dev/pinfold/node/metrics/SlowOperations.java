package dev.pinfold.node.metrics;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs slow operations of any pin store. For each kind of operation it writes at most one line
/// every ten seconds, which summarizes all slow calls since the previous line.
/// Thread-safe.
final class SlowOperations {

  private static final Logger LOG = LoggerFactory.getLogger(SlowOperations.class);
  private static final long EVERY_NANOS = Duration.ofSeconds(10).toNanos();

  private final long thresholdNanos;
  private final Map<String, Kind> kinds = new HashMap<>();

  /// The slow calls of one operation since its last log line.
  private static final class Kind {
    private boolean told;
    private long toldAt;
    private long count;
    private long longest;
  }

  /// @param threshold the latency at which an operation counts as slow; zero disables the log
  SlowOperations(Duration threshold) {
    this.thresholdNanos = threshold.isZero() ? Long.MAX_VALUE : threshold.toNanos();
  }

  /// Records a completed operation.
  /// @param nanos its latency
  /// @param now the value of a monotonic clock, in nanoseconds
  void operation(String operation, String outcome, long nanos, long now) {
    if (nanos >= thresholdNanos) {
      slow(operation, outcome, nanos, now);
    }
  }

  private synchronized void slow(String operation, String outcome, long nanos, long now) {
    Kind kind = kinds.computeIfAbsent(operation, _ -> new Kind());
    kind.count++;
    kind.longest = Math.max(kind.longest, nanos);
    if (!kind.told || now - kind.toldAt >= EVERY_NANOS) {
      LOG.atWarn()
          .addKeyValue("operation", operation)
          .addKeyValue("outcome", outcome)
          .addKeyValue("count", kind.count)
          .addKeyValue("longest_millis", kind.longest / 1_000_000)
          .log("slow pin store operation");
      kind.told = true;
      kind.toldAt = now;
      kind.count = 0;
      kind.longest = 0;
    }
  }
}
