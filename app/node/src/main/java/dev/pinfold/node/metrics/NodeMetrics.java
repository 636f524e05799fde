package dev.pinfold.node.metrics;

import dev.pinfold.backup.Archive;
import dev.pinfold.cql.session.Health;
import dev.pinfold.feeds.caches.Channel;
import dev.pinfold.feeds.caches.Purger;
import dev.pinfold.feeds.caches.SharedCache;
import dev.pinfold.http.admin.Feeds;
import dev.pinfold.node.backup.BackupWork;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.replication.ClusterStatus;
import dev.pinfold.shards.ShardNode;
import dev.pinfold.volumes.replica.ReplicaStatus;
import dev.pinfold.volumes.watch.Watcher;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.instrumentation.jvm.JvmMetrics;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Unit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The Prometheus registry of this process.
/// Thread-safe.
public final class NodeMetrics {

  private static final double[] SECONDS = {
    0.001, 0.002_5, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10, 60
  };

  /// Other methods share one label value, because clients could otherwise create unlimited series.
  private static final Set<String> METHODS =
      Set.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS");

  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final ExpositionFormats formats = ExpositionFormats.init();
  private final StoreMetrics store = new StoreMetrics(registry);
  private final Histogram requests;
  private final Counter bytesSent;
  private final Map<String, MultiCollector> offered = new HashMap<>();

  public NodeMetrics() {
    requests =
        Histogram.builder()
            .name("pinfold_http_request_seconds")
            .help(
                "HTTP request latency in seconds, from the request headers to the last response"
                    + " byte.")
            .unit(Unit.SECONDS)
            .labelNames("api", "method", "route", "status")
            .classicOnly()
            .classicUpperBounds(SECONDS)
            .withoutExemplars()
            .register(registry);
    bytesSent =
        Counter.builder()
            .name("pinfold_http_sent_bytes_total")
            .help("HTTP response body bytes sent.")
            .unit(Unit.BYTES)
            .labelNames("api")
            .withoutExemplars()
            .register(registry);
    JvmMetrics.builder().register(registry);
  }

  /// Returns the metrics that a [MeteredPinStore] records.
  public StoreMetrics store() {
    return store;
  }

  /// Registers the CQL metrics.
  /// @param health called on each scrape; must not block
  public CqlMetrics cql(Supplier<Health> health) {
    return new CqlMetrics(registry, health);
  }

  /// Registers the checkpoint metrics.
  public CheckpointMetrics checkpoints() {
    return new CheckpointMetrics(registry);
  }

  /// Registers the metrics of ZFS volumes and their replicas.
  /// @param found called on each scrape; returns null before the first measurement
  /// @param replicas called on each scrape
  public VolumeMetrics volumes(
      Supplier<Watcher.@Nullable Found> found,
      Supplier<List<ReplicaStatus>> replicas,
      InstantSource clock) {
    return new VolumeMetrics(registry, found, replicas, clock);
  }

  /// Registers the backup metrics.
  /// @return an action that unregisters them
  public Runnable backup(BackupWork work, Archive archive) {
    return offer("backup", new BackupMetrics(work, archive));
  }

  /// Registers the cache metrics.
  /// @return an action that unregisters them
  public Runnable caches(Channel channel, SharedCache owners, SharedCache pins) {
    return offer(
        "caches",
        () -> {
          ScrapeBuilder figures = new ScrapeBuilder();
          figures.gauge(
              "pinfold_cache_usable",
              "1 while cache invalidations from all servers arrive through Redis, otherwise"
                  + " 0.",
              channel.isWhole() ? 1 : 0);
          figures.counters(
              "pinfold_cache_owner_reads",
              "Reads of owners and tokens, by the cache level that served them.",
              "level",
              owners.reads());
          figures.counters(
              "pinfold_cache_pin_reads",
              "Reads of pins and pin requests, by the cache level that served them.",
              "level",
              pins.reads());
          return figures.build();
        });
  }

  /// Registers the HTTP cache purge metrics.
  /// @return an action that unregisters them
  public Runnable purges(Purger purger) {
    return offer(
        "purges",
        () -> {
          ScrapeBuilder figures = new ScrapeBuilder();
          figures.counter(
              "pinfold_cache_purge_failures",
              "Failed purge requests to the HTTP cache.",
              purger.failures());
          return figures.build();
        });
  }

  /// Registers the feed metrics.
  /// @return an action that unregisters them
  public Runnable feeds(Feeds feeds, Clock clock) {
    return offer("feeds", new FeedMetrics(feeds, clock));
  }

  /// Registers the gauge that shows whether unpinning is suspended.
  /// @return an action that unregisters it
  public Runnable restores(RestoreMark mark) {
    return offer(
        "restores",
        () -> {
          ScrapeBuilder figures = new ScrapeBuilder();
          figures.gauge(
              "pinfold_unpins_held",
              "1 while unpinning is suspended after a restore, otherwise 0.",
              mark.holdsUnpins() ? 1 : 0);
          return figures.build();
        });
  }

  /// Registers the shard metrics.
  public void shards(Supplier<ShardNode.Status> status) {
    registry.register(new ShardMetrics(status));
  }

  /// Registers the cluster member metrics.
  public void members(Supplier<ClusterStatus> status) {
    registry.register(new MemberMetrics(status));
  }

  /// Registers a collector and replaces that of an earlier leader term, which may still be shutting
  /// down.
  private synchronized Runnable offer(String subject, MultiCollector figures) {
    withdraw(subject, offered.get(subject));
    offered.put(subject, figures);
    registry.register(figures);
    return () -> withdraw(subject, figures);
  }

  private synchronized void withdraw(String subject, @Nullable MultiCollector figures) {
    if (figures != null && offered.remove(subject, figures)) {
      registry.unregister(figures);
    }
  }

  /// Records a completed request.
  /// @param route the matched route pattern; empty if no route matched
  public void request(String api, String method, String route, int status, long nanos, long bytes) {
    String known = METHODS.contains(method) ? method : "other";
    requests.labelValues(api, known, route, Integer.toString(status)).observe(nanos / 1e9);
    bytesSent.labelValues(api).inc(bytes);
  }

  /// Registers the metrics of pins, peers, owners and store migration.
  /// @return an action that unregisters them; run it before closing the arguments
  public Runnable watch(PinStore pins, Peers peers, Owners owners, Mover mover) {
    return offer("pins", new PinMetrics(pins, peers, owners, mover, store));
  }

  /// Collects and encodes all metrics.
  /// @param accept the value of the `Accept` header; null if absent
  public synchronized Exposition scrape(@Nullable String accept) {
    ExpositionFormatWriter writer = formats.findWriter(accept);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      writer.write(bytes, registry.scrape());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new Exposition(writer.getContentType(), bytes.toByteArray());
  }
}
