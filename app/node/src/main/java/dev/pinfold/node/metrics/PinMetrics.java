package dev.pinfold.node.metrics;

import dev.pinfold.base.ProblemException;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.move.MoveState;
import dev.pinfold.pins.move.MoveStatus;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.move.Phase;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Peers;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Collects pin, peer and owner metrics on each scrape. It reads maintained counters and never
/// scans the pins.
/// Metrics named `ipfscluster_*` match those of IPFS Cluster so that its dashboards work. They are
/// sums over all peers.
final class PinMetrics implements MultiCollector {

  private static final Logger LOG = LoggerFactory.getLogger(PinMetrics.class);

  /// The maximum number of peers that get their own series.
  private static final int PEERS_MAX = 1_000;

  private static final int OWNERS_PAGE = 1_000;
  private static final long OWNERS_EVERY_NANOS = 60_000_000_000L;

  private final PinStore store;
  private final Peers peers;
  private final Owners owners;
  private final Mover mover;
  private final StoreMetrics counted;
  private long ownerCount;
  private long ownersCountedNanos;
  private long ownersEveryNanos = OWNERS_EVERY_NANOS;

  PinMetrics(PinStore store, Peers peers, Owners owners, Mover mover, StoreMetrics counted) {
    this.store = store;
    this.peers = peers;
    this.owners = owners;
    this.mover = mover;
    this.counted = counted;
    this.ownersCountedNanos = System.nanoTime() - OWNERS_EVERY_NANOS;
  }

  @Override
  public MetricSnapshots collect() {
    ScrapeBuilder scrape = new ScrapeBuilder();
    int complete = 1;
    try {
      peers(scrape);
      scrubs(scrape);
      pins(scrape);
      scrape.gauge(
          "pinfold_owners", "Number of owners, counted at most once per minute.", owners());
      scrape.untyped(
          "pinfold_last_change", "Sequence number of the latest pin change.", store.lastChange());
      move(scrape);
      internals(scrape);
    } catch (ProblemException e) {
      // Keep the other metrics: they matter most when the store is failing.
      LOG.warn("cannot read metrics from the store", e);
      complete = 0;
    }
    scrape.gauge(
        "pinfold_scrape_complete",
        "1 if this scrape includes all store metrics, otherwise 0.",
        complete);
    return scrape.build();
  }

  private void pins(ScrapeBuilder scrape) {
    Map<PlacementStatus, Long> placements = store.placementCounts(null);
    scrape.gauge("ipfscluster_pins", "Number of pins.", store.pinCount());
    scrape.gauge(
        "ipfscluster_pins_pin_queued",
        "Placements queued for their peer.",
        placements.getOrDefault(PlacementStatus.QUEUED, 0L));
    scrape.gauge(
        "ipfscluster_pins_pinning",
        "Placements that their peer is currently pinning.",
        placements.getOrDefault(PlacementStatus.PINNING, 0L));
    scrape.gauge(
        "ipfscluster_pins_pin_error",
        "Failed placements.",
        placements.getOrDefault(PlacementStatus.FAILED, 0L));
    scrape.gauge(
        "ipfscluster_pins_ipfs_pins",
        "Pinned placements.",
        placements.getOrDefault(PlacementStatus.PINNED, 0L));
    scrape.untyped(
        "ipfscluster_pins_pin_add",
        "Pin attempts started by peers since server startup.",
        counted.pinsBegun());
    scrape.untyped(
        "ipfscluster_pins_pin_add_errors",
        "Failed pin attempts by peers since server startup.",
        counted.pinsFailed());
    Map<String, Long> byStatus = new LinkedHashMap<>();
    long all = 0;
    long unsettled = 0;
    for (PlacementStatus status : PlacementStatus.values()) {
      long count = placements.getOrDefault(status, 0L);
      byStatus.put(status.word(), count);
      all += count;
      unsettled += status.isSettled() ? 0 : count;
    }
    scrape.gauges("pinfold_placements", "Placements (pin replicas) by status.", "status", byStatus);
    scrape.gauge(
        "pinfold_drift_ratio",
        "Fraction of placements that have not reached their desired state.",
        all == 0 ? 0.0 : (double) unsettled / all);
  }

  private void scrubs(ScrapeBuilder scrape) {
    Map<String, Long> verified = new TreeMap<>();
    Map<String, Long> damaged = new TreeMap<>();
    Map<String, Long> repaired = new TreeMap<>();
    Map<String, Long> bytes = new TreeMap<>();
    peers
        .scrubs()
        .list(PEERS_MAX)
        .forEach(
            (peer, state) -> {
              Instant time = state.verified();
              verified.put(peer, time == null ? 0 : time.getEpochSecond());
              damaged.put(peer, (long) state.report().damaged().size());
              repaired.put(peer, state.report().repaired());
              bytes.put(peer, state.report().bytes());
            });
    scrape.gauges(
        "pinfold_scrub_verified_timestamp_seconds",
        "Start of the peer's last complete scrub, or 0.",
        "peer",
        verified);
    scrape.gauges(
        "pinfold_scrub_damaged_replicas",
        "Replicas with missing or corrupt blocks that are not repaired yet, up to 1,000.",
        "peer",
        damaged);
    scrape.counters(
        "pinfold_scrub_repaired_replicas",
        "Damaged replicas that the peer has repaired.",
        "peer",
        repaired);
    scrape.counters(
        "pinfold_scrub_read_bytes", "Bytes that the peer's scrubs have read.", "peer", bytes);
  }

  private void peers(ScrapeBuilder scrape) {
    List<Peer> all = peers.all();
    Map<String, Long> byState = new LinkedHashMap<>(Map.of("alive", 0L, "down", 0L));
    Map<String, Long> free = new TreeMap<>();
    for (Peer peer : all) {
      byState.merge(peers.isAlive(peer) ? "alive" : "down", 1L, Long::sum);
      if (free.size() < PEERS_MAX) {
        free.put(peer.id(), peer.freeBytes());
      }
    }
    scrape.gauges("pinfold_peers", "Number of peers, by state (alive or down).", "state", byState);
    scrape.gauges(
        "ipfscluster_informer_disk",
        "Free disk space last reported by the peer, in bytes.",
        "peer",
        free);
  }

  private void move(ScrapeBuilder scrape) {
    MoveStatus status = mover.status();
    if (status == null) {
      return;
    }
    MoveState state = status.state();
    Map<String, Long> phases = new LinkedHashMap<>();
    for (Phase phase : Phase.values()) {
      phases.put(phase.word(), phase == state.phase() ? 1L : 0L);
    }
    scrape.gauges(
        "pinfold_move_phase",
        "1 for the current phase of the store migration, otherwise 0.",
        "phase",
        phases);
    scrape.gauge("pinfold_move_copied_pins", "Pins copied by the store migration.", state.copied());
    scrape.gauge(
        "pinfold_move_compared_pins",
        "Pins compared in the current pass of the store migration.",
        state.compared());
    scrape.gauge(
        "pinfold_move_differing_pins",
        "Pins in the current pass that differed between the stores although they were not"
            + " being changed.",
        state.differing());
    scrape.gauge(
        "pinfold_move_pins_per_second",
        "Recent rate of the store migration, in pins copied or compared per second.",
        status.perSecond());
    scrape.gauge(
        "pinfold_move_current",
        "1 if the store migration has caught up with all changes, otherwise 0.",
        status.atEnd() ? 1 : 0);
    scrape.gauge(
        "pinfold_move_failing",
        "1 if the last step of the store migration failed, otherwise 0.",
        status.failure() == null ? 0 : 1);
  }

  private synchronized long owners() {
    if (System.nanoTime() - ownersCountedNanos >= ownersEveryNanos) {
      ownersCountedNanos = System.nanoTime();
      long count = 0;
      String after = "";
      List<Owner> page;
      do {
        page = owners.list(after, OWNERS_PAGE);
        count += page.size();
        after = page.isEmpty() ? after : page.getLast().name();
      } while (page.size() == OWNERS_PAGE);
      ownerCount = count;
      // Spend at most 1% of the time counting, however many owners exist.
      ownersEveryNanos =
          Math.max(OWNERS_EVERY_NANOS, 100 * (System.nanoTime() - ownersCountedNanos));
    }
    return ownerCount;
  }

  /// Adds the storage engine's internal statistics, labelled by component.
  private void internals(ScrapeBuilder scrape) {
    Map<String, Map<String, Long>> byName = new TreeMap<>();
    store
        .figures()
        .forEach(
            (part, values) ->
                values.forEach(
                    (name, value) ->
                        byName.computeIfAbsent(name, _ -> new TreeMap<>()).put(part, value)));
    byName.forEach(
        (name, values) ->
            scrape.untyped(
                "pinfold_store_" + name,
                "Internal statistic of the storage engine, by component.",
                "part",
                values));
  }
}
