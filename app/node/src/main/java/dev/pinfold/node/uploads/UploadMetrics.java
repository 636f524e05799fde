package dev.pinfold.node.uploads;

import dev.pinfold.http.form.Spool;
import dev.pinfold.http.uploads.ResumableUploads;
import dev.pinfold.node.metrics.ScrapeBuilder;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Collects the metrics of the upload spool and of resumable uploads on each scrape.
record UploadMetrics(Spool spool, ResumableUploads resumable) implements MultiCollector {

  @Override
  public MetricSnapshots collect() {
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.gauge(
        "pinfold_upload_spool_bytes", "Disk space used by uploads in progress.", spool.usedBytes());
    scrape.gauge(
        "pinfold_upload_spool_budget_bytes",
        "Disk budget for uploads in progress.",
        spool.budgetBytes());
    scrape.gauge(
        "pinfold_upload_spool_reserved_bytes",
        "Disk space reserved for bytes of resumable uploads that have not arrived.",
        spool.reservedBytes());
    scrape.gauge(
        "pinfold_resumable_uploads", "Unfinished resumable uploads.", resumable.openCount());
    scrape.counters(
        "pinfold_resumable_upload_events",
        "Resumable uploads that were created, completed, failed, terminated, expired, transferred"
            + " from another member, or restarted because their bytes were unavailable.",
        "event",
        Stream.of(ResumableUploads.Event.values())
            .collect(
                Collectors.toMap(
                    event -> event.name().toLowerCase(Locale.ROOT), resumable::count)));
    return scrape.build();
  }
}
