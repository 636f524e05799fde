package dev.pinfold.node.metrics;

import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.hosts.PeerSpace;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.space.CollectionScheduler;
import dev.pinfold.pins.space.FleetSpace;
import dev.pinfold.pins.space.SpaceAlerts;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToLongFunction;

/// Collects the peers' disk space and the state of scheduled garbage collection on each scrape.
public record SpaceMetrics(Peers peers, FleetSpace fleet) implements MultiCollector {
  private static final Logger LOG = System.getLogger(SpaceMetrics.class.getName());
  private static final int PEERS_MAX = 1_000;

  @Override
  public MetricSnapshots collect() {
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.gauges(
        "pinfold_peer_capacity_bytes",
        "Used plus free space of the peer, without its reserve.",
        "peer",
        byPeer(PeerSpace::capacityBytes));
    scrape.gauges(
        "pinfold_peer_used_bytes",
        "Size of the peer's repository, including garbage.",
        "peer",
        byPeer(PeerSpace::usedBytes));
    scrape.gauges(
        "pinfold_peer_allocated_bytes",
        "Known size of the pins that the peer stores or is about to fetch.",
        "peer",
        byPeer(PeerSpace::allocatedBytes));
    scrape.gauges(
        "pinfold_peer_room_bytes",
        "Free space of the peer, less the pins that it has yet to fetch.",
        "peer",
        byPeer(PeerSpace::room));
    try {
      stored(scrape);
    } catch (ProblemException e) {
      LOG.log(Level.DEBUG, "omitting the capacity metrics that need the store", e);
    }
    return scrape.build();
  }

  private void stored(ScrapeBuilder scrape) {
    Map<String, Integer> alerts = new HashMap<>();
    SpaceAlerts.NAMES.forEach(name -> alerts.put(name, 0));
    fleet.alerts().forEach(alert -> alerts.merge(alert.name(), 1, Integer::sum));
    scrape.gauges(
        "pinfold_capacity_alerts",
        "Number of firing alerts on disk space, by name.",
        "alert",
        alerts);
    FleetSpace.Forecast forecast = fleet.forecast();
    Instant full = forecast == null ? null : forecast.full();
    if (full != null) {
      scrape.gauge(
          "pinfold_capacity_full_timestamp_seconds",
          "Forecast time at which all peers are full. Absent if the used space does not grow.",
          full.getEpochSecond());
    }
    CollectionScheduler collections = fleet.collections();
    scrape.gauge(
        "pinfold_gc_running",
        "1 while a peer runs a scheduled garbage collection, otherwise 0.",
        collections.running() == null ? 0 : 1);
    scrape.gauge(
        "pinfold_gc_suspended",
        "1 while scheduled garbage collection is paused or suspended, otherwise 0.",
        collections.watermark() > 0 && collections.suspension() != null ? 1 : 0);
  }

  private Map<String, Long> byPeer(ToLongFunction<PeerSpace> size) {
    Map<String, Long> sizes = new HashMap<>();
    peers
        .after("", PEERS_MAX)
        .forEach(peer -> sizes.put(peer.id(), size.applyAsLong(peers.space(peer.id()))));
    sizes.values().removeIf(bytes -> bytes == PeerSpace.UNKNOWN);
    return sizes;
  }
}
