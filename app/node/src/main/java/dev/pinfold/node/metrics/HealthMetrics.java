package dev.pinfold.node.metrics;

import dev.pinfold.pins.health.HealthMonitor;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.HashMap;
import java.util.Map;

/// Collects the number of pins by health on each scrape, without reading the store.
public record HealthMetrics(HealthMonitor monitor) implements MultiCollector {

  @Override
  public MetricSnapshots collect() {
    HealthMonitor.Counts counts = monitor.counts();
    Map<String, Long> pins = new HashMap<>();
    counts.pins().forEach((health, count) -> pins.put(health.word(), count));
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.gauge(
        "pinfold_pin_health_current",
        "1 if the counts of pins by health include all changes of pins and peers, otherwise 0.",
        counts.current() ? 1 : 0);
    scrape.gauges(
        "pinfold_pin_health",
        "Pins by health. Absent until the server has scanned the pins after its start.",
        "health",
        pins);
    return scrape.build();
  }
}
