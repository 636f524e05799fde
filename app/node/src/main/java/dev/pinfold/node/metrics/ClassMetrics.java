package dev.pinfold.node.metrics;

import dev.pinfold.pins.allocation.Candidates;
import dev.pinfold.pins.classes.ClassAlerts;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.tiers.TierSpace;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Collects the metrics of storage classes, tiers and failure domains on each scrape.
public record ClassMetrics(Peers peers, ClassAlerts alerts) implements MultiCollector {

  @Override
  public MetricSnapshots collect() {
    Candidates candidates = peers.candidates();
    Map<String, Integer> eligible = new HashMap<>();
    for (String name : peers.topology().classes().keySet()) {
      eligible.put(name, candidates.eligible(name).size());
    }
    Map<String, Integer> firing =
        new HashMap<>(
            Map.of(
                ClassAlerts.TAG_MISSING,
                0,
                ClassAlerts.SHORT_OF_PEERS,
                0,
                ClassAlerts.TIER_SHORT_OF_PEERS,
                0,
                ClassAlerts.UNDEFINED,
                0));
    alerts.list().forEach(alert -> firing.merge(alert.name(), 1, Integer::sum));
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.gauges(
        "pinfold_class_eligible_peers",
        "Number of peers that can receive new replicas of the storage class.",
        "class",
        eligible);
    scrape.gauges(
        "pinfold_placement_alerts",
        "Number of firing alerts on storage classes, tiers and failure domains, by name.",
        "alert",
        firing);
    List<TierSpace> tiers = TierSpace.list(candidates, peers::space);
    scrape.gauges(
        "pinfold_tier_eligible_peers",
        "Number of peers of the tier that can receive new replicas.",
        "tier",
        byTier(tiers, each -> (long) each.eligible()));
    scrape.gauges(
        "pinfold_tier_pinned_bytes",
        "Size of the replicas on the peers of the tier.",
        "tier",
        byTier(tiers, TierSpace::pinnedBytes));
    scrape.gauges(
        "pinfold_tier_pending_bytes",
        "Size of the queued and running fetches on the peers of the tier.",
        "tier",
        byTier(tiers, TierSpace::pendingBytes));
    scrape.gauges(
        "pinfold_tier_free_bytes",
        "Free disk space on the peers of the tier.",
        "tier",
        byTier(tiers, TierSpace::freeBytes));
    return scrape.build();
  }

  private static Map<String, Long> byTier(List<TierSpace> tiers, Function<TierSpace, Long> value) {
    return tiers.stream()
        .collect(
            Collectors.toMap(each -> each.tier() == null ? "none" : each.tier().word(), value));
  }
}
