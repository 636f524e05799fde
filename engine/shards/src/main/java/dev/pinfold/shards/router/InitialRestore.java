package dev.pinfold.shards.router;

import dev.pinfold.documents.Database;
import dev.pinfold.shards.map.CollectionInfo;
import dev.pinfold.shards.map.Header;
import dev.pinfold.shards.map.MapUpdate;
import dev.pinfold.shards.map.ShardMap;
import java.util.List;
import java.util.Locale;

/// Whether a new cluster must be restored before it serves documents. The marker is an empty
/// collection in the cluster's first shard map, so no request can precede it. It is never created
/// again.
public enum InitialRestore {
  /// The cluster serves documents.
  NONE,
  /// The cluster waits for an operator's restore or load. Its nodes are ready for that command.
  AWAITED,
  /// A server restores the cluster with a [ScheduledRestore]. Its nodes are not ready until then.
  SCHEDULED;

  private final String collection =
      ShardedDatabase.INTERNAL + "restore-" + name().toLowerCase(Locale.ROOT);

  /// Returns the restore that a cluster still needs.
  public static InitialRestore of(ShardMap map) {
    if (map.listing(SCHEDULED.collection) != null) {
      return SCHEDULED;
    }
    return map.listing(AWAITED.collection) == null ? NONE : AWAITED;
  }

  /// Adds the marker to the first map of a cluster.
  public MapUpdate mark(MapUpdate first) {
    if (this == NONE) {
      return first;
    }
    Header header = first.header();
    int number = header.lastListing() + 1;
    return new MapUpdate(
        true,
        new Header(
            header.format(),
            header.cluster(),
            header.key(),
            header.epoch(),
            header.catalog(),
            header.lastShard(),
            header.lastNumber(),
            number,
            header.regions()),
        first.nodes(),
        first.shards(),
        first.transfers(),
        List.of(new CollectionInfo(number, collection, List.of())),
        first.removed());
  }

  static void remove(Database database) {
    database.collection(AWAITED.collection).drop();
    database.collection(SCHEDULED.collection).drop();
  }
}
