package dev.pinfold.node.volume;

import dev.pinfold.node.metrics.ScrapeBuilder;
import dev.pinfold.volumes.replica.ReplicaStatus;
import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.watch.Watcher;
import dev.pinfold.volumes.watch.alert.Alert;
import dev.pinfold.volumes.watch.measure.ArcStats;
import dev.pinfold.volumes.watch.measure.DatasetIo;
import dev.pinfold.volumes.watch.measure.DatasetMeasure;
import dev.pinfold.volumes.watch.measure.Latencies;
import dev.pinfold.volumes.watch.measure.Measurement;
import dev.pinfold.volumes.watch.measure.PoolIo;
import dev.pinfold.volumes.watch.measure.PoolMeasure;
import dev.pinfold.volumes.watch.measure.PoolSpace;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Metrics of ZFS pools, datasets and replicas. Pool and dataset values come from the last periodic
/// measurement, whose time is also exported, so a scrape starts no process.
/// Thread-safe.
final class VolumeMetrics implements MultiCollector {

  private static final String POOL = "pool";
  private static final String DATASET = "dataset";
  private static final double MILLIS = 1_000;
  private static final long NANOS = 1_000_000_000;

  private final Supplier<Watcher.@Nullable Found> found;
  private final Supplier<List<ReplicaStatus>> replicas;
  private final InstantSource clock;

  /// @param found called on each scrape; returns null before the first measurement
  /// @param replicas called on each scrape
  VolumeMetrics(
      Supplier<Watcher.@Nullable Found> found,
      Supplier<List<ReplicaStatus>> replicas,
      InstantSource clock) {
    this.found = found;
    this.replicas = replicas;
    this.clock = clock;
  }

  @Override
  public MetricSnapshots collect() {
    ScrapeBuilder scrape = new ScrapeBuilder();
    replicas(scrape);
    Watcher.Found last = found.get();
    if (last != null) {
      Measurement measured = last.measurement();
      scrape.gauge(
          "pinfold_volumes_measured_timestamp_seconds",
          "Unix time of the last volume measurement.",
          measured.at().getEpochSecond());
      scrape.gauge(
          "pinfold_volumes_measuring_seconds",
          "Duration of the last volume measurement, in seconds.",
          measured.took().toMillis() / MILLIS);
      pools(measured.pools(), scrape);
      datasets(measured, scrape);
      calls(measured.io(), scrape);
      cache(measured.arc(), scrape);
      alerts(last.alerts(), scrape);
    }
    return scrape.build();
  }

  private static void pools(Map<String, PoolMeasure> pools, ScrapeBuilder scrape) {
    part(
        pools,
        "size_bytes",
        "Total size of the pool's devices, in bytes.",
        PoolMeasure::space,
        PoolSpace::size,
        scrape);
    part(
        pools,
        "allocated_bytes",
        "Allocated space on the pool's devices, in bytes.",
        PoolMeasure::space,
        PoolSpace::allocated,
        scrape);
    part(
        pools,
        "used_bytes",
        "Pool space used by datasets, in bytes.",
        PoolMeasure::space,
        PoolSpace::used,
        scrape);
    part(
        pools,
        "available_bytes",
        "Pool space available to datasets, in bytes.",
        PoolMeasure::space,
        PoolSpace::available,
        scrape);
    part(
        pools,
        "fragmentation_ratio",
        "Fragmentation of the pool's free space, from 0 to 1.",
        PoolMeasure::space,
        one -> one.fragmentation().isPresent() ? one.fragmentation().getAsDouble() : null,
        scrape);
    part(
        pools,
        "dedup_ratio",
        "Deduplication ratio of the pool; 1 if no block is shared.",
        PoolMeasure::space,
        PoolSpace::dedupRatio,
        scrape);
    pools(
        pools,
        "health",
        "Pool health: 0 for ONLINE, 1 for DEGRADED, 2 for any worse state.",
        one ->
            switch (one.status().health()) {
              case "ONLINE" -> 0;
              case "DEGRADED" -> 1;
              default -> 2;
            },
        scrape);
    pools(
        pools,
        "suspended",
        "1 if the pool has suspended I/O and is waiting for its devices, otherwise 0.",
        one -> one.status().isSuspended() ? 1 : 0,
        scrape);
    pools(
        pools,
        "errors",
        "Device errors in the pool since they were last cleared.",
        one -> one.status().errors(),
        scrape);
    pools(
        pools,
        "damaged_files",
        "Files in the pool with permanent data errors.",
        one -> one.space() == null ? null : one.status().dataErrors(),
        scrape);
    pools(
        pools,
        "scan_timestamp_seconds",
        "Unix time at which the last scrub or resilver ended, or started if it is still"
            + " running.",
        one -> {
          Instant at = one.status().scan().at();
          return at == null ? null : at.getEpochSecond();
        },
        scrape);
    part(
        pools,
        "reads",
        "Pool read operations per second at the last measurement.",
        PoolMeasure::io,
        PoolIo::reads,
        scrape);
    part(
        pools,
        "writes",
        "Pool write operations per second at the last measurement.",
        PoolMeasure::io,
        PoolIo::writes,
        scrape);
    latency(pools, "read", Latencies::reads, scrape);
    latency(pools, "write", Latencies::writes, scrape);
    part(
        pools,
        "read_bytes",
        "Bytes read from the pool per second at the last measurement.",
        PoolMeasure::io,
        PoolIo::bytesRead,
        scrape);
    part(
        pools,
        "written_bytes",
        "Bytes written to the pool per second at the last measurement.",
        PoolMeasure::io,
        PoolIo::bytesWritten,
        scrape);
  }

  /// Adds device latency quantiles since the pool was imported. They may be up to twice the true
  /// value.
  private static void latency(
      Map<String, PoolMeasure> pools,
      String kind,
      BiFunction<Latencies, Double, OptionalLong> within,
      ScrapeBuilder scrape) {
    Map<List<String>, Number> values = new HashMap<>();
    for (double part : new double[] {0.5, 0.99}) {
      pools.forEach(
          (pool, measured) ->
              within
                  .apply(measured.latencies(), part)
                  .ifPresent(
                      nanos ->
                          values.put(
                              List.of(pool, Double.toString(part)), nanos / (double) NANOS)));
    }
    scrape.gauges(
        "pinfold_zfs_pool_" + kind + "_latency_seconds",
        "Quantiles of device latency since the pool was imported, in seconds.",
        List.of(POOL, "quantile"),
        values);
  }

  /// Adds a pool gauge, omitting pools for which that part could not be measured.
  private static <T> void part(
      Map<String, PoolMeasure> pools,
      String name,
      String help,
      Function<PoolMeasure, @Nullable T> part,
      Function<T, @Nullable Number> figure,
      ScrapeBuilder scrape) {
    pools(
        pools,
        name,
        help,
        one -> {
          T there = part.apply(one);
          return there == null ? null : figure.apply(there);
        },
        scrape);
  }

  private static void pools(
      Map<String, PoolMeasure> pools,
      String name,
      String help,
      Function<PoolMeasure, @Nullable Number> figure,
      ScrapeBuilder scrape) {
    Map<String, Number> values = new TreeMap<>();
    pools.forEach(
        (pool, measured) -> {
          Number value = figure.apply(measured);
          if (value != null) {
            values.put(pool, value);
          }
        });
    scrape.gauges("pinfold_zfs_pool_" + name, help, POOL, values);
  }

  private static void datasets(Measurement measured, ScrapeBuilder scrape) {
    datasets(
        measured,
        "used_bytes",
        "Space used by the dataset, including snapshots and children, in bytes.",
        DatasetMeasure::used,
        scrape);
    datasets(
        measured,
        "available_bytes",
        "Space available to the dataset, in bytes.",
        DatasetMeasure::available,
        scrape);
    datasets(
        measured,
        "quota_bytes",
        "Dataset quota in bytes; 0 if no quota is set.",
        DatasetMeasure::quota,
        scrape);
    datasets(
        measured,
        "compression_ratio",
        "Compression ratio of the dataset.",
        DatasetMeasure::compressRatio,
        scrape);
    datasets(
        measured,
        "snapshot_bytes",
        "Space used only by the dataset's snapshots, in bytes.",
        DatasetMeasure::usedBySnapshots,
        scrape);
  }

  private static void datasets(
      Measurement measured,
      String name,
      String help,
      Function<DatasetMeasure, Number> figure,
      ScrapeBuilder scrape) {
    Map<String, Number> values = new TreeMap<>();
    measured.datasets().forEach((dataset, one) -> values.put(dataset.text(), figure.apply(one)));
    scrape.gauges("pinfold_zfs_dataset_" + name, help, DATASET, values);
  }

  /// Adds each dataset's I/O counts since it was mounted.
  private static void calls(Map<DatasetName, DatasetIo> calls, ScrapeBuilder scrape) {
    Map<List<String>, Number> count = new HashMap<>();
    Map<List<String>, Number> bytes = new HashMap<>();
    calls.forEach(
        (dataset, io) -> {
          count.put(List.of(dataset.text(), "read"), io.reads());
          count.put(List.of(dataset.text(), "write"), io.writes());
          bytes.put(List.of(dataset.text(), "read"), io.bytesRead());
          bytes.put(List.of(dataset.text(), "write"), io.bytesWritten());
        });
    List<String> labels = List.of(DATASET, "kind");
    scrape.gauges(
        "pinfold_zfs_dataset_calls",
        "Read and write calls on the dataset since it was mounted.",
        labels,
        count);
    scrape.gauges(
        "pinfold_zfs_dataset_call_bytes",
        "Bytes read from and written to the dataset since it was mounted.",
        labels,
        bytes);
  }

  /// Exports ARC hits and misses separately, because a ratio since boot would hide current
  /// behaviour.
  private static void cache(@Nullable ArcStats arc, ScrapeBuilder scrape) {
    if (arc == null) {
      return;
    }
    scrape.untyped(
        "pinfold_zfs_cache_reads",
        "ZFS ARC hits and misses since boot.",
        "outcome",
        new TreeMap<>(Map.of("hit", arc.hits(), "miss", arc.misses())));
    scrape.gauge("pinfold_zfs_cache_bytes", "ZFS ARC size in bytes.", arc.size());
  }

  private static void alerts(List<Alert> alerts, ScrapeBuilder scrape) {
    scrape.gauge("pinfold_volumes_alerts_firing", "Number of firing volume alerts.", alerts.size());
    Map<List<String>, Number> firing = new HashMap<>();
    alerts.forEach(alert -> firing.put(List.of(alert.rule(), alert.subject()), 1));
    scrape.gauges(
        "pinfold_volumes_alert",
        "1 for each firing volume alert.",
        List.of("rule", "subject"),
        firing);
  }

  private void replicas(ScrapeBuilder scrape) {
    Instant now = clock.instant();
    Map<List<String>, Number> lags = new HashMap<>();
    Map<List<String>, Number> failures = new HashMap<>();
    for (ReplicaStatus one : replicas.get()) {
      List<String> labels = List.of(one.replica(), one.shard());
      one.lag(now).ifPresent(lag -> lags.put(labels, lag.toMillis() / MILLIS));
      failures.put(labels, one.failures());
    }
    List<String> names = List.of("replica", "shard");
    scrape.gauges(
        "pinfold_replication_lag_seconds",
        "Age of the data on the ZFS replica, in seconds. Newer commits would be lost with the"
            + " source. Absent until the first send.",
        names,
        lags);
    scrape.gauges(
        "pinfold_replication_failures",
        "Consecutive failed sends to the ZFS replica.",
        names,
        failures);
  }
}
