package dev.pinfold.shards.leader;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.transaction.CollectionState;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.transaction.Indexes;
import dev.pinfold.shards.map.CollectionInfo;
import dev.pinfold.shards.map.Index;
import dev.pinfold.shards.map.ShardAssignment;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.wire.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Synchronizes a shard with the directory's catalog: builds missing indexes, and drops the indexes
/// and collections that the catalog no longer has.
///
/// Safe for use by many threads, but only one may call [#follow].
final class CatalogSync {
  private final LeaderContext context;
  private final Map<Integer, Problem> failures = new ConcurrentHashMap<>();

  /// The catalog epoch that was last applied, or -1 if none was.
  private volatile long settled = -1;

  CatalogSync(LeaderContext context) {
    this.context = context;
  }

  /// Applies the catalog of an assignment, and returns whether the shard is now up to date with it.
  boolean follow(ShardAssignment assignment) {
    if (settled >= assignment.catalog()) {
      return true;
    }
    ShardMap map = context.host.map();
    List<CollectionInfo> listings;
    List<Integer> dropped;
    synchronized (map) {
      if (map.header().catalog() != assignment.catalog()) {
        return false;
      }
      listings = map.listings();
      dropped = context.collections().stream().filter(map::isDropped).toList();
    }
    dropped.forEach(number -> context.database.collection(CollectionInfo.stored(number)).drop());
    listings.forEach(this::follow);
    settled = assignment.catalog();
    return true;
  }

  private void follow(CollectionInfo listing) {
    Engine engine = context.shard.engine();
    Indexes indexes = new Indexes(engine);
    CollectionState collection = engine.collection(CollectionInfo.stored(listing.number()));
    for (IndexDefinition own : collection.maintainedIndexes()) {
      if (listing.indexes().stream().noneMatch(index -> index.id() == own.id())) {
        indexes.drop(collection, own.name());
      }
    }
    for (Index index : listing.indexes()) {
      if (failures.containsKey(index.id())
          || collection.readableIndexes().stream().anyMatch(own -> own.id() == index.id())) {
        continue;
      }
      try {
        indexes.create(collection, index.definition(), index.rule(), _ -> {});
      } catch (ProblemException e) {
        if (e.problem().kind() != Problem.Kind.INVALID
            && e.problem().kind() != Problem.Kind.LIMIT) {
          throw e;
        }
        failures.put(index.id(), e.problem());
      }
    }
  }

  /// Waits until the given catalog epoch, or a later one, has been applied.
  Reply.Synced await(long catalog) {
    if (!context.tasks.await(() -> settled >= catalog, Duration.ofDays(30))) {
      throw context.elsewhere("its leader has changed");
    }
    return new Reply.Synced(Map.copyOf(failures));
  }
}
