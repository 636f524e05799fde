package dev.pinfold.node.tracking;

import dev.pinfold.node.metrics.ScrapeBuilder;
import dev.pinfold.pins.tracking.NameScheduler;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Map;

/// Metrics of tracked names, from the scheduler's in-memory state.
record TrackingMetrics(NameScheduler scheduler) implements MultiCollector {

  @Override
  public MetricSnapshots collect() {
    NameScheduler.Status status = scheduler.status();
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.gauges(
        "pinfold_tracked_names",
        "Names that this server resolves, by state. A name is failing if its last resolution failed.",
        "state",
        Map.of("ok", status.names() - status.failing(), "failing", status.failing()));
    scrape.gauge(
        "pinfold_tracked_names_overdue",
        "Tracked names that are due and wait for a free slot of tracking.concurrency.",
        status.overdue());
    scrape.counters(
        "pinfold_tracked_name_resolutions",
        "Resolutions of tracked names by result: resolved or failed.",
        "result",
        Map.of("resolved", status.successes(), "failed", status.failures()));
    return scrape.build();
  }
}
