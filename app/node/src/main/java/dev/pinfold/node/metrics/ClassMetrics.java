package dev.pinfold.node.metrics;

import dev.pinfold.pins.allocation.Candidates;
import dev.pinfold.pins.classes.ClassAlerts;
import dev.pinfold.pins.service.Peers;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.HashMap;
import java.util.Map;

/// Collects the metrics of storage classes and failure domains on each scrape.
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
        "Number of firing alerts on storage classes and failure domains, by name.",
        "alert",
        firing);
    return scrape.build();
  }
}
