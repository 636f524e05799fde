package dev.pinfold.node.backup;

import dev.pinfold.contentbackup.ContentAlerts;
import dev.pinfold.contentbackup.archive.ArchiveStatus;
import dev.pinfold.http.admin.parts.ContentBackups;
import dev.pinfold.node.metrics.ScrapeBuilder;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.stream.Collectors;

/// Metrics of the content backup. A scrape does not contact the destination.
record ContentBackupMetrics(StartingContentBackup backups) implements MultiCollector {

  @Override
  public MetricSnapshots collect() {
    ContentBackups.Status status = backups.status();
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.gauges(
        "pinfold_backup_content_alert",
        "1 while the alert of the content backup is firing, otherwise 0.",
        "alert",
        ContentAlerts.NAMES.stream()
            .collect(
                Collectors.toMap(name -> name, name -> status.alerts().containsKey(name) ? 1 : 0)));
    ContentBackupWork work = backups.work().get();
    if (work == null) {
      return scrape.build();
    }
    ArchiveStatus archive = status.archive();
    scrape.gauge(
        "pinfold_backup_content_pins",
        "Number of pins in the content backup, including retained unpinned ones.",
        archive.pins());
    scrape.gauge(
        "pinfold_backup_content_bytes", "Size of the content backup in bytes.", archive.bytes());
    scrape.gauge(
        "pinfold_backup_content_objects",
        "Number of objects in the content backup.",
        archive.objects());
    scrape.gauge(
        "pinfold_backup_content_backlog_pins",
        "Number of pins that wait for their content backup.",
        status.backlog().pins());
    scrape.gauge(
        "pinfold_backup_content_backlog_bytes",
        "Known size of the pins that wait for their content backup, in bytes.",
        status.backlog().bytes());
    scrape.gauge(
        "pinfold_backup_content_backlog_age_seconds",
        "Waiting time of the oldest pin in the backlog of the content backup, in seconds.",
        status.backlogAge().toSeconds());
    scrape.counter(
        "pinfold_backup_content_verified_bytes",
        "Bytes read back from the content backup to detect damage.",
        archive.verifiedBytes());
    scrape.counter(
        "pinfold_backup_content_exported_pins",
        "Pins that were verified and added to the content backup.",
        work.backup().exportedPins());
    scrape.counter(
        "pinfold_backup_content_exported_bytes",
        "Bytes that were verified and added to the content backup.",
        work.backup().exportedBytes());
    scrape.counter(
        "pinfold_backup_content_failed_exports",
        "Exported pins that the content backup rejected.",
        work.backup().failedExports());
    scrape.counter(
        "pinfold_backup_content_restored_bytes",
        "Bytes sent from the content backup to storage hosts.",
        work.backup().restoredBytes());
    return scrape.build();
  }
}
