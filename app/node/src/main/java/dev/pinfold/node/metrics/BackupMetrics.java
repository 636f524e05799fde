package dev.pinfold.node.metrics;

import dev.pinfold.backup.Archive;
import dev.pinfold.http.admin.Backups;
import dev.pinfold.node.backup.BackupWork;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Map;
import java.util.stream.Collectors;

/// The figures of the backup, as the server knows them: a scrape asks nothing of the archive.
record BackupMetrics(BackupWork work, Archive archive) implements MultiCollector {

  @Override
  public MetricSnapshots collect() {
    Backups.Status status = work.status();
    Backups.Verified verified = status.verified();
    Archive.Traffic traffic = archive.traffic();
    Figures figures = new Figures();
    figures.gauges(
        "pinfold_backup_alert",
        "1 while an alert of the backup is going on.",
        "alert",
        BackupWork.ALERTS.stream()
            .collect(
                Collectors.toMap(name -> name, name -> status.alerts().containsKey(name) ? 1 : 0)));
    figures.gauge(
        "pinfold_backup_lag_seconds",
        "For how long the archive may have lacked a change.",
        status.lag().toMillis() / 1e3);
    figures.gauge(
        "pinfold_backup_base_timestamp_seconds",
        "The moment of the base that leads to the newest change; 0 if none does.",
        status.base() == null ? 0 : status.base().getEpochSecond());
    figures.gauge(
        "pinfold_backup_verified_timestamp_seconds",
        "When a trial restore last passed; 0 if none has.",
        verified == null ? 0 : verified.at().getEpochSecond());
    figures.counters(
        "pinfold_backup_requests",
        "Calls of the archive's target.",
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
    figures.counter(
        "pinfold_backup_written_bytes",
        "Bytes that were sent to the archive.",
        traffic.bytesWritten());
    return figures.build();
  }
}
