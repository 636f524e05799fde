package dev.pinfold.node.metrics;

import dev.pinfold.pins.hosts.PeerMode;
import dev.pinfold.pins.reconcile.ModeChanges;
import dev.pinfold.pins.reconcile.Obstacle;
import dev.pinfold.pins.reconcile.Rebalance;
import dev.pinfold.pins.reconcile.Reconciler;
import dev.pinfold.pins.service.Peers;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/// Collects the state of repairs, drains and rebalancing on each scrape, without reading the store.
public record ReconcilerMetrics(Reconciler reconciler, Peers peers) implements MultiCollector {

  @Override
  public MetricSnapshots collect() {
    ScrapeBuilder scrape = new ScrapeBuilder();
    Reconciler.Status status = reconciler.status();
    scrape.gauge(
        "pinfold_sweeps_pending",
        "Running and waiting sweeps over pins, as after a peer has joined or left.",
        status.sweeps());
    scrape.gauge(
        "pinfold_repair_suspended",
        "1 if reallocation is suspended because many peers are down, otherwise 0.",
        status.suspended().isEmpty() ? 0 : 1);
    scrape.gauge(
        "pinfold_repair_transfers",
        "Copies in flight for repairs, drains and rebalancing.",
        status.transfers());
    scrape.gauge(
        "pinfold_repair_transfer_bytes",
        "Size of the copies in flight for repairs, drains and rebalancing.",
        status.transferBytes());
    Map<String, Long> blocked = zeros(Obstacle.Reason.values(), Obstacle.Reason::word);
    status.obstacles().forEach(each -> blocked.put(each.reason().word(), each.pins()));
    scrape.gauges(
        "pinfold_repair_blocked_pins",
        "Pins whose repair or drain cannot proceed, counted once per sweep.",
        "reason",
        blocked);

    Map<String, Long> modes = zeros(PeerMode.values(), PeerMode::word);
    peers.all().forEach(peer -> modes.merge(peers.mode(peer.id()).word(), 1L, Long::sum));
    scrape.gauges("pinfold_peer_modes", "Peers by mode.", "mode", modes);
    Map<String, Long> drains = zeros(ModeChanges.DrainState.values(), ModeChanges.DrainState::word);
    status.drains().forEach(drain -> drains.merge(drain.state().word(), 1L, Long::sum));
    scrape.gauges("pinfold_drains", "Draining peers by the state of their drain.", "state", drains);
    scrape.gauge(
        "pinfold_drain_replicas_left",
        "Replicas that have yet to leave draining peers.",
        status.drains().stream().mapToLong(ModeChanges.Drain::left).sum());

    Rebalance rebalance = reconciler.rebalancer().lastStatus();
    Map<String, Long> states = zeros(Rebalance.State.values(), Rebalance.State::word);
    states.put(rebalance.state().word(), 1L);
    scrape.gauges(
        "pinfold_rebalance_state",
        "1 for the state of the last rebalance, otherwise 0.",
        "state",
        states);
    scrape.gauge(
        "pinfold_rebalance_moved_bytes",
        "Bytes that the last rebalance has moved.",
        rebalance.movedBytes());
    scrape.gauge(
        "pinfold_rebalance_remaining_bytes",
        "Estimated bytes that the rebalance has yet to move.",
        rebalance.remainingBytes());
    return scrape.build();
  }

  private static <T> Map<String, Long> zeros(T[] values, Function<T, String> label) {
    Map<String, Long> counts = new HashMap<>();
    for (T value : values) {
      counts.put(label.apply(value), 0L);
    }
    return counts;
  }
}
