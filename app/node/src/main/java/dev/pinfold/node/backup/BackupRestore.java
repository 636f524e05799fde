package dev.pinfold.node.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Lease;
import dev.pinfold.backup.Moment;
import dev.pinfold.backup.Restoration;
import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.store.UnfinishedRestore;
import dev.pinfold.pinbackup.PastRequests;
import dev.pinfold.pinbackup.PendingDocuments;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.pins.state.Revocations;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Restores the database in the data directory from a backup archive.
public final class BackupRestore {

  private static final Logger LOG = LoggerFactory.getLogger(BackupRestore.class);

  private BackupRestore() {}

  /// The result of restoring a backup.
  ///
  /// @param documents null if no documents were restored
  /// @param pending the time to which the shards are still to be restored, or null
  public record Restored(
      Restoration.Restored database,
      long pins,
      Restoration.@Nullable Restored documents,
      @Nullable Instant pending) {}

  /// Restores a point in time, repeats later revocations and suspends unpinning. The data directory
  /// must be mounted and
  /// marked by [UnfinishedRestore#begin].
  ///
  /// @param request the value of `--at` as the operator typed it, or empty
  /// @param withDocuments whether to restore the documents too. The pins then appear only after
  ///     them, so that a failed restore can be repeated
  public static Restored restore(
      NodeConfig config,
      Restoration from,
      Moment moment,
      String request,
      RestoreMark.Role role,
      boolean withDocuments,
      Consumer<Database> check,
      Consumer<String> warnings)
      throws IOException {
    AtomicLong pins = new AtomicLong();
    AtomicReference<@Nullable Instant> pending = new AtomicReference<>();
    AtomicReference<Restoration.@Nullable Restored> documents = new AtomicReference<>();
    Revocations revocations = new Revocations();
    Restoration.Restored restored =
        from.run(
            moment,
            config.databaseDirectory(),
            (later, time) -> revocations.add(new DocumentRegistry(later), time),
            (database, found) -> {
              check.accept(database);
              pins.set(new PastRequests(database).pins());
              Registry registry = new DocumentRegistry(database);
              revocations.apply(registry, warnings);
              RestoreMark.set(registry, found.time(), role);
              if (withDocuments) {
                try {
                  DocumentRestore restore = new DocumentRestore(config, from, check, warnings);
                  pending.set(restore.markPending(moment, request, registry));
                  documents.set(restore.withPins(moment));
                } catch (IOException e) {
                  throw failed(e);
                }
              } else {
                PendingDocuments.remove(registry);
              }
            },
            warnings);
    UnfinishedRestore.end(config);
    return new Restored(restored, pins.get(), documents.get(), pending.get());
  }

  /// Restores the latest pins and documents, each if the server has no such database and the
  /// archive has one. Fails if the archive cannot be read, because an empty server would report
  /// that nothing is pinned.
  static void ifEmpty(NodeConfig config, Archive archive, BooleanSupplier stopping) {
    try {
      if (!Database.isIn(config.databaseDirectory())) {
        if (!UnfinishedRestore.allowsAutomatic(config)) {
          return;
        }
        restorePins(config, archive, stopping);
      }
      new DocumentRestore(config, new Restoration(archive), _ -> {}, LOG::warn).ifEmpty();
    } catch (IOException e) {
      throw failed(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(interrupted().problem(), e);
    }
  }

  private static void restorePins(NodeConfig config, Archive archive, BooleanSupplier stopping)
      throws IOException, InterruptedException {
    if (archive.database() == null && archive.timeline().isEmpty()) {
      LOG.warn(
          "no database found and no backup at {}; starting with an empty store",
          archive.location());
      return;
    }
    LOG.info(
        "no database found; restoring from {} after the previous writer's lease ends",
        archive.location());
    Lease.awaitEnd(archive);
    UnfinishedRestore.begin(config, UnfinishedRestore.Source.AUTOMATIC);
    Restored restored =
        restore(
            config,
            new Restoration(
                archive,
                Clock.systemUTC(),
                (_, _) -> {
                  if (stopping.getAsBoolean()) {
                    throw interrupted();
                  }
                }),
            Moment.NEWEST,
            "",
            RestoreMark.Role.COPY,
            config.shards() != null,
            _ -> {},
            LOG::warn);
    LOG.atInfo()
        .addKeyValue("moment", restored.database.time())
        .addKeyValue("commit", restored.database.commit())
        .addKeyValue("pins", restored.pins)
        .log("backup restored");
  }

  static ProblemException interrupted() {
    return new ProblemException(
        Problem.of(Problem.Kind.CANCELLED, ErrorCodes.INTERRUPTED, "the restore was interrupted"));
  }

  static ProblemException failed(IOException e) {
    return new ProblemException(
        Problem.of(
            Problem.Kind.UNAVAILABLE,
            ErrorCodes.STORAGE_FAILED,
            "cannot restore the backup: " + Disk.reason(e)),
        e);
  }
}
