package dev.pinfold.node.metrics;

import dev.pinfold.http.form.Spool;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;

/// Collects the metrics of the upload spool on each scrape.
public record SpoolMetrics(Spool spool) implements MultiCollector {

  @Override
  public MetricSnapshots collect() {
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.gauge(
        "pinfold_upload_spool_bytes", "Disk space used by uploads in progress.", spool.usedBytes());
    scrape.gauge(
        "pinfold_upload_spool_budget_bytes",
        "Disk budget for uploads in progress.",
        spool.budgetBytes());
    return scrape.build();
  }
}
