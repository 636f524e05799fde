package dev.pinfold.node.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.http.admin.Backups;
import dev.pinfold.node.metrics.ScrapeBuilder;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Map;
import java.util.stream.Collectors;

/// Backup metrics from the server's in-memory state. A scrape does not contact the archive.
record BackupMetrics(StartingBackups backups) implements MultiCollector {

  @Override
  public MetricSnapshots collect() {
    Backups.Status status = backups.status();
    Backups.Verified verified = status.verified();
    RunningBackup work = backups.work().get();
    Archive.Traffic traffic = work == null ? new Archive.Traffic(0, 0, 0, 0, 0) : work.traffic();
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.gauges(
        "pinfold_backup_alert",
        "1 while the backup alert is firing, otherwise 0.",
        "alert",
        BackupWork.ALERTS.stream()
            .collect(
                Collectors.toMap(name -> name, name -> status.alerts().containsKey(name) ? 1 : 0)));
    scrape.gauge(
        "pinfold_backup_lag_seconds",
        "Upper bound on the age of the oldest change that is not yet archived, in seconds.",
        status.lag().toMillis() / 1e3);
    scrape.gauge(
        "pinfold_backup_base_timestamp_seconds",
        "Unix time of the base backup needed to restore the latest change; 0 if no such base"
            + " backup exists.",
        status.base() == null ? 0 : status.base().getEpochSecond());
    scrape.gauge(
        "pinfold_backup_verified_timestamp_seconds",
        "Unix time of the last successful test restore; 0 if none has succeeded.",
        verified == null ? 0 : verified.at().getEpochSecond());
    scrape.counters(
        "pinfold_backup_requests",
        "Requests to the backup storage, by kind.",
        "kind",
        Map.of(
            "write",
            traffic.writes(),
            "read",
            traffic.reads(),
            "list",
            traffic.lists(),
            "delete",
            traffic.deletions()));
    scrape.counter(
        "pinfold_backup_written_bytes",
        "Bytes written to the backup archive.",
        traffic.bytesWritten());
    return scrape.build();
  }
}
