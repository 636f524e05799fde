package dev.pinfold.node.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.DocumentBackup;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.node.config.BackupConfig;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.value.StoreKind;
import dev.pinfold.node.documents.DocumentStore;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.part.Part;
import dev.pinfold.node.store.Backends;
import dev.pinfold.node.store.Store;
import dev.pinfold.pinbackup.Archiving;
import dev.pinfold.pinbackup.BackupWork;
import dev.pinfold.pinbackup.ClusterArchiving;
import dev.pinfold.pinbackup.CombinedBackup;
import dev.pinfold.pinbackup.DatabaseArchiving;
import dev.pinfold.pinbackup.DocumentArchive;
import dev.pinfold.pinbackup.KeyspaceBackup;
import dev.pinfold.pinbackup.ReplacementCheck;
import dev.pinfold.pinbackup.RunningBackup;
import dev.pinfold.shards.ShardNode;
import java.time.Clock;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/// Starts the backups of a server's pins and documents in one archive.
record BackupStartup(BackupConfig backup, Part.Context context, Archive archive, Closing closing) {

  /// @param closing stops everything that was started
  static RunningBackup start(BackupConfig backup, Part.Context context, Closing closing) {
    Archive archive =
        Archives.open(backup).withStandingLeasesIf(context.store().services().store()::isUpgraded);
    closing.add("archive", archive::close);
    BackupStartup startup = new BackupStartup(backup, context, archive, closing);
    RunningBackup pins = startup.pins();
    DocumentStore documents = context.documents();
    if (documents == null) {
      return pins;
    }
    ShardNode node = documents.node();
    return new CombinedBackup(
        pins, node == null ? startup.documents(documents, pins) : startup.shards(node, pins));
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
              backup.schedule(),
              Backends.host() + "/" + UUID.randomUUID(),
              store.mover().serving()::now,
              Objects.requireNonNull(store.backends().cqlStore()).changeHistory(),
              store.services().ranges(),
              archive,
              clock(),
              store.services().confirmedClock());
      exports.start();
      closing.add("backup", exports::close);
      return exports;
    }
    Database database = Objects.requireNonNull(store.backends().database());
    return run(
        new DatabaseArchiving(
            backup.schedule(),
            database,
            archive,
            writer(),
            context.scratch().apply("backup-base"),
            () -> true,
            new ReplacementCheck(store.services().work().restoreMark(), database, archive),
            clock()),
        archive,
        () -> store.mover().serving().name().equals(StoreKind.EMBEDDED.word()));
  }

  private RunningBackup documents(DocumentStore documents, RunningBackup pins) {
    Archive own = DocumentArchive.LOCAL.in(archive);
    return run(
        new DatabaseArchiving(
            backup.schedule(),
            documents.database(),
            own,
            writer(),
            context.store().config().data().resolve("backup-base-documents"),
            () -> mayWrite(own, pins),
            () -> {},
            clock()),
        own,
        () -> true);
  }

  private RunningBackup shards(ShardNode node, RunningBackup pins) {
    NodeConfig config = context.store().config();
    Archive own = DocumentArchive.SHARDED.in(archive);
    return run(
        new ClusterArchiving(
            backup.schedule(),
            node,
            own,
            "node " + Objects.requireNonNull(config.shards()).self().name(),
            config.member() == null,
            () -> {
              requireOwnFullBackups(own, node.cluster().database());
              return mayWrite(own, pins);
            },
            clock()),
        own,
        () -> true);
  }

  /// Keeps an empty cluster from starting an archive next to the full backups of a lost one.
  private void requireOwnFullBackups(Archive documents, Database cluster) {
    try {
      if (documents.database() == null) {
        DocumentBackup.requireOwn(cluster, archive);
      }
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.BACKUP_OF_ANOTHER_DATABASE)) {
        throw e;
      }
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.BACKUP_OF_ANOTHER_DATABASE,
              e.problem().message()
                  + ": restore them if this cluster replaces a lost one, and then run `pinfold"
                  + " cluster backup --take-over` once; otherwise choose another backup.to"),
          e);
    }
  }

  /// Returns whether this server may write an archive of documents. Only a writer of the pins may
  /// create it, so that neither another server nor a test copy adds its documents to a backup. From
  /// then on, the archive's own identity protects it.
  private boolean mayWrite(Archive documents, RunningBackup pins) {
    if (documents.database() != null) {
      return true;
    }
    String owner = archive.database();
    if (owner != null && !owner.equals(identity(context.store()))) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.BACKUP_OF_ANOTHER_DATABASE,
              archive.location() + " belongs to another pin store"));
    }
    return owner != null && pins.isWriter();
  }

  private RunningBackup run(Archiving archiving, Archive into, BooleanSupplier serves) {
    BackupWork work =
        new BackupWork(
            backup.schedule(),
            archiving,
            into,
            serves,
            clock(),
            context.store().services().confirmedClock());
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
