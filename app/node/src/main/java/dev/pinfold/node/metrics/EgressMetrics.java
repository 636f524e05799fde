package dev.pinfold.node.metrics;

import dev.pinfold.pins.access.EgressMeter;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;

/// Collects the state of this server's egress meter on each scrape.
public record EgressMetrics(EgressMeter meter) implements MultiCollector {
  @Override
  public MetricSnapshots collect() {
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.gauge(
        "pinfold_egress_unbilled_bytes",
        "Bytes that this gateway has sent and the usage ledger has not acknowledged.",
        meter.unbilledBytes());
    scrape.gauge(
        "pinfold_egress_delay_seconds",
        "Time for which the current batch of egress has been waiting for the store.",
        meter.delay().toSeconds());
    scrape.counter(
        "pinfold_access_counts_dropped",
        "Gateway reads that are missing from the access counts because the queue was full.",
        meter.droppedReads());
    return scrape.build();
  }
}
