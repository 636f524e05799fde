package dev.pinfold.node.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.DocumentBackup;
import dev.pinfold.backup.LogicalRestoration;
import dev.pinfold.backup.Moment;
import dev.pinfold.backup.Restoration;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.HomeLayout;
import dev.pinfold.documents.storage.SlotHash;
import dev.pinfold.mongo.store.Catalog;
import dev.pinfold.node.config.BackupConfig;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.pinbackup.DocumentArchive;
import dev.pinfold.shards.router.Bootstrap;
import dev.pinfold.shards.router.InitialRestore;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives a new cluster the slot hash of a backup with homes. With another hash, the backup's hash
/// tags would map to slots outside their homes.
public final class BackupHomes {
  private static final Logger LOG = LoggerFactory.getLogger(BackupHomes.class);

  private BackupHomes() {}

  /// Returns how this server bootstraps a shard cluster that needs the given restore.
  public static Bootstrap bootstrap(NodeConfig config, InitialRestore restore) {
    BackupConfig.Location named = config.shards() == null ? null : config.shards().homesFrom();
    if (named != null) {
      SlotHash hash = hashIn(named);
      if (hash == null) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.NOT_FOUND,
                ErrorCodes.BACKUP_MISSING,
                "shards.homes-from names " + named.to() + ", which has no backup with homes"));
      }
      return new Bootstrap(restore, hash);
    }
    BackupConfig own = config.backup();
    if (own == null || restore == InitialRestore.NONE) {
      return new Bootstrap(restore, null);
    }
    try {
      return new Bootstrap(restore, hashIn(own.location()));
    } catch (ProblemException e) {
      if (e.problem().kind() == Problem.Kind.UNAVAILABLE) {
        throw e;
      }
      LOG.warn("bootstrapping the shards without the backup's homes: {}", e.problem().message());
      return new Bootstrap(restore, null);
    }
  }

  /// Reads the end of the continuous backup, or else the latest full backup.
  private static @Nullable SlotHash hashIn(BackupConfig.Location location) {
    try (Archive root = Archives.open(location)) {
      Archive continuous = DocumentArchive.SHARDED.in(root);
      HomeLayout homes =
          continuous.timeline().isEmpty()
              ? null
              : new LogicalRestoration(new Restoration(continuous), Catalog::idInCopy, null)
                  .homes(Moment.NEWEST);
      List<String> full = DocumentBackup.moments(root);
      if (homes == null && !full.isEmpty()) {
        homes = DocumentBackup.homes(root, full.getLast());
      }
      return homes == null ? null : homes.hash();
    }
  }
}
