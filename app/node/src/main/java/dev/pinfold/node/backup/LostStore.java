package dev.pinfold.node.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Export;
import dev.pinfold.backup.Lease;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.node.config.BackupConfig;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.value.StoreKind;
import dev.pinfold.node.documents.DocumentStore;
import dev.pinfold.node.documents.UnfinishedDocuments;
import dev.pinfold.node.store.Backends;
import dev.pinfold.node.store.Store;
import dev.pinfold.node.store.UnfinishedRestore;
import dev.pinfold.pinbackup.DocumentArchive;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.service.Services;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.LoggerFactory;

/// Keeps a server from starting empty next to the backup of a store that it has lost. The checks
/// change nothing, and read the backup only if the store is missing. They throw
/// `backup_of_another_database`.
record LostStore(NodeConfig config, BackupConfig backup) {

  /// Runs before a standalone server creates its pin database.
  void requireDatabase() {
    Path database = config.databaseDirectory();
    // If this user may not look, opening the database reports that.
    boolean visible = Files.notExists(database) || Files.isReadable(database);
    if (config.store() == StoreKind.EMBEDDED && visible && !Database.isIn(database)) {
      Backends.requireNoBulkLoad(config);
      UnfinishedRestore.requireNone(config);
      rejectIf(
          () ->
              Archives.isUsed(backup)
                  && !(config.shards() != null && inArchive(LostStore::isWritten)),
          "the server does not start empty, because "
              + config.data()
              + " has no pin store and "
              + backup.to()
              + " has the backup of one. Mount the data directory, or correct the key data. If the"
              + " store is lost, run `pinfold restore` with this configuration. For a new store,"
              + " choose another backup.to");
    }
  }

  /// Shard nodes with separate pin stores can share a destination. The backup of the pins is not
  /// that of a lost store while one of them renews its lease.
  private static boolean isWritten(Archive archive) {
    try {
      Lease.awaitEnd(archive);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.BACKUP_IN_USE)) {
        throw e;
      }
      return true;
    }
    return false;
  }

  /// Runs before a member bootstraps a cluster.
  void requireNewCluster() {
    rejectIf(
        () -> Archives.isUsed(backup),
        "it does not bootstrap an empty cluster, because "
            + backup.to()
            + " has the backup of an existing one. Start that cluster's other members. If"
            + " all are lost, stop this member and run `pinfold restore`. For a new cluster,"
            + " choose another backup.to");
  }

  /// Runs before a server first writes to a keyspace, which a restore needs empty.
  void requireKeyspace(Store store) {
    Services services = store.services();
    if (config.store() == StoreKind.CQL
        && RecordKind.OWNERS.list(services.registry(), "", 1).isEmpty()
        && services.work().restoreMark().last() == null) {
      rejectIf(
          () -> inArchive(archive -> !isOf(store, archive) && !Export.list(archive).isEmpty()),
          "the server does not start empty, because its keyspace has no pins and "
              + backup.to()
              + " has the backup of another one. Correct the name of the keyspace. If the keyspace"
              + " is lost, run `pinfold restore` with this configuration. For a new store, choose"
              + " another backup.to");
    }
  }

  /// Runs before a server creates its document database. An operator who has just restored the pins
  /// without the documents has already decided.
  void requireDocuments(Store store) {
    if (config.mongodb().enabled()
        && config.shards() == null
        && !Database.isIn(DocumentStore.localDirectory(config))
        && !store.services().work().restoreMark().holdsUnpins()) {
      UnfinishedDocuments.requireNone(config);
      rejectIf(
          () ->
              inArchive(archive ->
                  isOf(store, archive) && !DocumentArchive.LOCAL.in(archive).timeline().isEmpty()),
          "the server does not start without its documents, because "
              + DocumentStore.localDirectory(config)
              + " has none and "
              + backup.to()
              + " has their backup. Run `pinfold restore --only documents` with this"
              + " configuration. To give them up, delete the folder local-documents in the backup");
    }
  }

  private static boolean isOf(Store store, Archive archive) {
    return BackupStartup.identity(store).equals(archive.database());
  }

  private boolean inArchive(Predicate<Archive> condition) {
    try (Archive archive = Archives.open(backup)) {
      return condition.test(archive);
    }
  }

  /// An unreadable backup raises an alert later, and must not stop the first start of a server.
  private static void rejectIf(BooleanSupplier backedUp, String message) {
    try {
      if (!backedUp.getAsBoolean()) {
        return;
      }
    } catch (ProblemException e) {
      LoggerFactory.getLogger(LostStore.class)
          .warn("starting empty without checking for an earlier backup: {}", e.problem().message());
      return;
    }
    throw new ProblemException(
        Problem.of(Problem.Kind.CONFLICT, ErrorCodes.BACKUP_OF_ANOTHER_DATABASE, message));
  }
}
