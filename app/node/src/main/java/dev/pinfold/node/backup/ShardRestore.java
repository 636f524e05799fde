package dev.pinfold.node.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.DocumentBackup;
import dev.pinfold.backup.LogicalArchiver;
import dev.pinfold.backup.LogicalRestoration;
import dev.pinfold.backup.Restoration;
import dev.pinfold.backup.Timeline;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.mongo.store.Catalog;
import dev.pinfold.node.config.BackupConfig;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.documents.PinReader;
import dev.pinfold.node.part.Part;
import dev.pinfold.pinbackup.DocumentArchive;
import dev.pinfold.pinbackup.PendingDocuments;
import dev.pinfold.shards.ShardNode;
import dev.pinfold.shards.router.InitialRestore;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps new shards from serving an empty database in place of a backup, and restores the
/// [PendingDocuments] on the leader of a replicated cluster.
public final class ShardRestore {
  private static final Logger LOG = LoggerFactory.getLogger(ShardRestore.class);
  private static final Duration POLL = Duration.ofSeconds(1);

  private final Part.Context context;
  private final ShardNode node;
  private final PendingDocuments pending;
  private volatile boolean closed;

  private ShardRestore(Part.Context context, ShardNode node, PendingDocuments pending) {
    this.context = context;
    this.node = node;
    this.pending = pending;
  }

  /// Decides whether a shard cluster that this server bootstraps must be restored first.
  public static InitialRestore initial(NodeConfig config, PinReader pins) {
    PendingDocuments pending =
        pins.read(services -> Optional.ofNullable(PendingDocuments.read(services.registry())))
            .orElse(null);
    boolean restored = pins.read(services -> services.work().restoreMark().holdsUnpins());
    BackupConfig backup = config.backup();
    if (backup == null) {
      return pending == null ? InitialRestore.NONE : InitialRestore.AWAITED;
    }
    try (Archive archive = Archives.open(backup)) {
      Timeline sharded = DocumentArchive.SHARDED.in(archive).timeline();
      if (pending != null) {
        return config.member() == null || sharded.stretches(pending.moment()).isEmpty()
            ? InitialRestore.AWAITED
            : InitialRestore.SCHEDULED;
      }
      // A single server that is converted to a cluster has lost nothing, and may have no documents.
      boolean hasDocuments =
          !sharded.isEmpty()
              || !DocumentBackup.moments(archive).isEmpty()
              || (restored && !DocumentArchive.usedIn(archive).isEmpty());
      return hasDocuments ? InitialRestore.AWAITED : InitialRestore.NONE;
    } catch (ProblemException e) {
      if (restored || backup.restoreIfEmpty()) {
        throw e;
      }
      LOG.warn(
          "bootstrapping the shards without checking for an earlier backup: {}",
          e.problem().message());
      return InitialRestore.NONE;
    }
  }

  /// Finishes a pending restore in the background, with retries, until the leader's term ends.
  static void start(Part.Context context, ShardNode node) {
    PendingDocuments pending = PendingDocuments.read(context.store().services().registry());
    if (pending != null) {
      ShardRestore restore = new ShardRestore(context, node, pending);
      var _ = context.optional("backup", "restore of the documents", _ -> restore.finish());
      context.closing().add("restore of the documents", restore::close);
    }
  }

  private ShardRestore finish() {
    await(node::hasBegun);
    BackupConfig backup = context.store().config().backup();
    if (node.initialRestore() == InitialRestore.SCHEDULED) {
      if (backup == null) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.NOT_FOUND,
                ErrorCodes.BACKUP_MISSING,
                "the leader cannot restore the documents without backup.to: set it on all members"));
      }
      restore(backup);
    }
    await(() -> node.initialRestore() == InitialRestore.NONE);
    synchronized (this) {
      requireOpen();
      PendingDocuments.remove(context.store().services().registry());
    }
    return this;
  }

  private void restore(BackupConfig backup) {
    try (Archive root = Archives.open(backup)) {
      Archive archive = DocumentArchive.SHARDED.in(root);
      LogicalRestoration restoration =
          new LogicalRestoration(
              new Restoration(archive, context.store().services().clock(), (_, _) -> requireOpen()),
              Catalog::idInCopy,
              LOG::warn);
      restoration.require(pending.moment());
      node.cluster()
          .scheduledRestore()
          .run(
              request(root, pending.request()),
              shards -> {
                LOG.atInfo().addKeyValue("moment", pending.time()).log("restoring the documents");
                Instant time = restoration.run(pending.moment(), shards).time();
                LogicalArchiver.inherit(shards, archive);
                LOG.atInfo().addKeyValue("moment", time).log("documents restored");
                return time;
              });
    }
  }

  /// Identifies a restore by its backup and its value of `--at`, which may be empty.
  public static String request(Archive root, String at) {
    return root.location() + " " + at;
  }

  private void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      requireOpen();
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  private void requireOpen() {
    if (closed) {
      throw BackupRestore.interrupted();
    }
  }

  /// Ends the use of the pin store, which closes even if an attempt is blocked on the archive.
  private synchronized void close() {
    closed = true;
  }
}
