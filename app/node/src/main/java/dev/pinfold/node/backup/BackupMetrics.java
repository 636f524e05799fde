package dev.pinfold.node.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Backups;
import dev.pinfold.node.metrics.ScrapeBuilder;
import dev.pinfold.pinbackup.BackupWork;
import dev.pinfold.pinbackup.RunningBackup;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Backup metrics from the server's in-memory state. A scrape does not contact the archive.
/// Each gauge reports the worse value of pins and documents.
record BackupMetrics(StartingBackups backups) implements MultiCollector {

  @Override
  public MetricSnapshots collect() {
    Backups.Status status = backups.status();
    Backups.Status documents = backups.documents();
    // A server that leaves the documents to another writer has no times to report for them.
    List<Backups.Status> all =
        documents == null
                || (documents.commit() == 0
                    && documents.alerts().isEmpty()
                    && documents.base() == null)
            ? List.of(status)
            : List.of(status, documents);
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
        all.stream().mapToLong(one -> one.lag().toMillis()).max().orElseThrow() / 1e3);
    scrape.gauge(
        "pinfold_backup_base_timestamp_seconds",
        "Unix time of the base backup needed to restore the latest change; 0 if no such base"
            + " backup exists.",
        earliest(all, Backups.Status::base));
    scrape.gauge(
        "pinfold_backup_verified_timestamp_seconds",
        "Unix time of the last successful test restore; 0 if none has succeeded.",
        earliest(all, one -> one.verified() == null ? null : one.verified().at()));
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

  private static long earliest(
      List<Backups.Status> all, Function<Backups.Status, @Nullable Instant> time) {
    return all.stream()
        .mapToLong(
            one -> Objects.requireNonNullElse(time.apply(one), Instant.EPOCH).getEpochSecond())
        .min()
        .orElseThrow();
  }
}
