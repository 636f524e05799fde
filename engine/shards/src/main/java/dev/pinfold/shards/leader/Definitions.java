package dev.pinfold.shards.leader;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.transaction.CollectionState;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.transaction.Indexes;
import dev.pinfold.shards.map.Index;
import dev.pinfold.shards.map.Listing;
import dev.pinfold.shards.map.Orders;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.wire.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Gives a shard the indexes that the directory has, and drops what that has not.
///
/// Safe for use by many threads; one takes the steps.
final class Definitions {
  private final Office office;
  private final Map<Integer, Problem> failures = new ConcurrentHashMap<>();

  /// The catalog that it has followed; -1 before the first.
  private volatile long settled = -1;

  Definitions(Office office) {
    this.office = office;
  }

  /// Whether it has all of some orders now.
  boolean follow(Orders orders) {
    if (settled >= orders.catalog()) {
      return true;
    }
    ShardMap map = office.host.map();
    List<Listing> listings;
    List<Integer> dropped;
    synchronized (map) {
      if (map.header().catalog() != orders.catalog()) {
        return false;
      }
      listings = map.listings();
      dropped = office.collections().stream().filter(map::isDropped).toList();
    }
    dropped.forEach(number -> office.database.collection(Listing.stored(number)).drop());
    listings.forEach(this::follow);
    settled = orders.catalog();
    return true;
  }

  private void follow(Listing listing) {
    Engine engine = office.shard.engine();
    Indexes indexes = new Indexes(engine);
    CollectionState collection = engine.collection(Listing.stored(listing.number()));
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

  /// Waits until it has followed a catalog, or a later one.
  Reply.Synced await(long catalog) {
    if (!office.chores.await(() -> settled >= catalog, Duration.ofDays(30))) {
      throw office.elsewhere("it has another leader");
    }
    return new Reply.Synced(Map.copyOf(failures));
  }
}
