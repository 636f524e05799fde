package dev.pinfold.node.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.node.config.BackupConfig;
import dev.pinfold.node.config.StoreKind;
import dev.pinfold.node.documents.DocumentStore;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.part.Part;
import dev.pinfold.node.store.Backends;
import dev.pinfold.node.store.Store;
import java.time.Clock;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/// Starts the backups of a server's pins and documents in one archive.
record BackupStartup(BackupConfig backup, Part.Context context, Archive archive, Closing closing) {

  /// @param closing stops everything that was started
  static RunningBackup start(BackupConfig backup, Part.Context context, Closing closing) {
    Archive archive = Archives.open(backup);
    closing.add("archive", archive::close);
    BackupStartup startup = new BackupStartup(backup, context, archive, closing);
    RunningBackup pins = startup.pins();
    DocumentStore documents = context.documents();
    return documents == null || documents.node() != null
        ? pins
        : new CombinedBackup(pins, startup.documents(documents));
  }

  /// Returns the id of a store's database or keyspace, which its archive shares.
  static String identity(Store store) {
    Database database = store.backends().database();
    return store.config().store() == StoreKind.CQL || database == null
        ? store.mover().serving().now().pins().history()
        : database.identity();
  }

  private RunningBackup pins() {
    Store store = context.store();
    if (store.config().store() == StoreKind.CQL) {
      KeyspaceBackup exports =
          new KeyspaceBackup(
              store.config(),
              Backends.host() + "/" + UUID.randomUUID(),
              store.mover().serving()::now,
              archive,
              clock());
      exports.start();
      closing.add("backup", exports::close);
      return exports;
    }
    return run(
        new DatabaseArchiving(
            backup,
            Objects.requireNonNull(store.backends().database()),
            archive,
            writer(),
            context.scratch().apply("backup-base"),
            () -> {},
            clock()),
        archive,
        () -> store.mover().serving().name().equals(StoreKind.EMBEDDED.word()));
  }

  private RunningBackup documents(DocumentStore documents) {
    Archive own = DocumentArchive.LOCAL.in(archive);
    return run(
        new DatabaseArchiving(
            backup,
            documents.database(),
            own,
            writer(),
            context.store().config().data().resolve("backup-base-documents"),
            () -> requireOwnPins(own),
            clock()),
        own,
        () -> true);
  }

  /// Keeps a server from adding its documents to the backup of another server's pins, or with
  /// another key. Once the documents' archive exists, its own identity protects it.
  private void requireOwnPins(Archive documents) {
    if (documents.database() != null) {
      return;
    }
    String owner = archive.database();
    if (owner != null && !owner.equals(identity(context.store()))) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              "backup_of_another_database",
              archive.location() + " belongs to another pin store"));
    }
  }

  private RunningBackup run(Archiving archiving, Archive into, BooleanSupplier serves) {
    BackupWork work = new BackupWork(backup, archiving, into, serves, clock());
    work.start();
    closing.add("backup", work::close);
    return work;
  }

  private String writer() {
    String member = context.store().config().member();
    return member == null ? Backends.host() : "member " + member;
  }

  private Clock clock() {
    return context.store().services().clock();
  }
}
