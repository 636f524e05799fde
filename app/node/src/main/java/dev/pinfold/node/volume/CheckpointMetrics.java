package dev.pinfold.node.volume;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.Unit;
import java.time.Instant;

/// Checkpoint metrics. Gauges are updated after each checkpoint, so a scrape starts no process.
/// Thread-safe.
public final class CheckpointMetrics implements MultiCollector {

  private static final double[] SECONDS = {
    0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60
  };
  private static final String MADE = "made";
  private static final String FAILED = "failed";

  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final Counter ended;
  private final Counter destroyed;
  private final Histogram seconds;
  private final Gauge newest;
  private final Gauge sequence;
  private final Gauge kept;
  private final Gauge bytes;

  CheckpointMetrics() {
    ended =
        Counter.builder()
            .name("pinfold_checkpoints_total")
            .help("Checkpoint attempts, by outcome.")
            .labelNames("outcome")
            .withoutExemplars()
            .register(registry);
    // Initialize the counters so that alerts can detect their first increment.
    ended.initLabelValues(MADE);
    ended.initLabelValues(FAILED);
    destroyed =
        Counter.builder()
            .name("pinfold_checkpoints_destroyed_total")
            .help("Checkpoints destroyed by the retention policy.")
            .withoutExemplars()
            .register(registry);
    seconds =
        Histogram.builder()
            .name("pinfold_checkpoint_seconds")
            .help("Time to create a checkpoint, in seconds. Commits are blocked for part of it.")
            .unit(Unit.SECONDS)
            .classicOnly()
            .classicUpperBounds(SECONDS)
            .withoutExemplars()
            .register(registry);
    newest =
        gauge(
            registry,
            "pinfold_checkpoint_newest_timestamp_seconds",
            "Unix time of the latest checkpoint.");
    sequence =
        gauge(
            registry,
            "pinfold_checkpoint_newest_sequence",
            "Number of the last commit in the latest checkpoint.");
    kept = gauge(registry, "pinfold_checkpoints_kept", "Number of retained checkpoints.");
    bytes = gauge(registry, "pinfold_snapshot_bytes", "Bytes used only by snapshots.");
  }

  private static Gauge gauge(PrometheusRegistry registry, String name, String help) {
    return Gauge.builder().name(name).help(help).withoutExemplars().register(registry);
  }

  /// Records a successful checkpoint.
  public void made(long nanos) {
    ended.labelValues(MADE).inc();
    seconds.observe(nanos / 1e9);
  }

  /// Records a failed checkpoint.
  public void failed() {
    ended.labelValues(FAILED).inc();
  }

  /// Records checkpoints destroyed by the retention policy.
  public void destroyed(int count) {
    destroyed.inc(count);
  }

  /// Updates the gauges.
  /// @param heldBytes the bytes used only by snapshots
  public void known(Instant newestTime, long newestSequence, int count, long heldBytes) {
    newest.set((double) newestTime.getEpochSecond());
    sequence.set((double) newestSequence);
    kept.set(count);
    bytes.set((double) heldBytes);
  }

  @Override
  public MetricSnapshots collect() {
    return registry.scrape();
  }
}
