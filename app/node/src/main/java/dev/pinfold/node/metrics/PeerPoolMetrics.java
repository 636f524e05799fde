package dev.pinfold.node.metrics;

import dev.pinfold.pins.hosts.PoolReport;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.space.PoolAlerts;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/// Collects the state of the ZFS pools that live agents report.
public record PeerPoolMetrics(Peers peers) implements MultiCollector {

  private static final int PEERS_MAX = 1_000;

  @Override
  public MetricSnapshots collect() {
    Map<String, PoolReport> pools = new HashMap<>();
    for (Peer peer : peers.after("", PEERS_MAX)) {
      PoolReport pool = peers.space(peer.id()).pool();
      if (pool != null && peers.isAlive(peer)) {
        pools.put(peer.id(), pool);
      }
    }
    ScrapeBuilder scrape = new ScrapeBuilder();
    addFaults(pools, scrape);
    scrape.gauges(
        "pinfold_peer_pool_used_bytes",
        "Disk space that the peer's blocks use, after compression.",
        "peer",
        measured(pools, PoolReport::usedBytes));
    scrape.gauges(
        "pinfold_peer_pool_available_bytes",
        "Disk space that is available to the peer's blocks.",
        "peer",
        measured(pools, PoolReport::availableBytes));
    scrape.gauges(
        "pinfold_peer_pool_compression_ratio",
        "Compression ratio of the peer's blocks.",
        "peer",
        measured(pools, PoolReport::compressionRatio));
    scrape.gauges(
        "pinfold_peer_pool_fragmentation_ratio",
        "Fragmentation of the free space in the peer's ZFS pool, from 0 to 1.",
        "peer",
        measured(pools, pool -> pool.fragmentationPercent() / 100.0));
    scrape.gauges(
        "pinfold_peer_pool_scrub_age_seconds",
        "Time since the last ZFS scrub of the peer's pool.",
        "peer",
        measured(pools, PoolReport::scrubAgeSeconds));

    return scrape.build();
  }

  private static void addFaults(Map<String, PoolReport> pools, ScrapeBuilder scrape) {
    Map<List<String>, Integer> health = new HashMap<>();
    Map<List<String>, Long> errors = new HashMap<>();
    Map<List<String>, Integer> alerts = new HashMap<>();
    pools.forEach(
        (peer, pool) -> {
          for (PoolReport.Health state : PoolReport.Health.values()) {
            health.put(List.of(peer, state.word()), state == pool.health() ? 1 : 0);
          }
          errors.put(List.of(peer, "read"), pool.readErrors());
          errors.put(List.of(peer, "write"), pool.writeErrors());
          errors.put(List.of(peer, "checksum"), pool.checksumErrors());
          errors.put(List.of(peer, "data"), pool.dataErrors());
          PoolAlerts.of(pool).keySet().forEach(name -> alerts.put(List.of(peer, name), 1));
        });
    errors.values().removeIf(count -> count < 0);
    scrape.gauges(
        "pinfold_peer_pool_state",
        "1 for the state of the peer's ZFS pool (online, degraded, faulted or unknown), otherwise 0.",
        List.of("peer", "state"),
        health);
    scrape.gauges(
        "pinfold_peer_pool_errors",
        "Read, write, checksum and data errors of the peer's ZFS pool since they were last cleared.",
        List.of("peer", "kind"),
        errors);
    scrape.gauges(
        "pinfold_peer_pool_alerts",
        "1 for each firing alert on the peer's ZFS pool.",
        List.of("peer", "alert"),
        alerts);
  }

  private static Map<String, Double> measured(
      Map<String, PoolReport> pools, ToDoubleFunction<PoolReport> value) {
    Map<String, Double> values = new HashMap<>();
    pools.forEach((peer, pool) -> values.put(peer, value.applyAsDouble(pool)));
    values.values().removeIf(each -> each < 0);
    return values;
  }
}
