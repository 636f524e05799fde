package dev.pinfold.shards.router;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.query.Filter;
import dev.pinfold.documents.query.FilterSlots;
import dev.pinfold.documents.schema.Schema;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.transaction.EngineOptions;
import dev.pinfold.shards.map.CollectionInfo;
import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.Index;
import dev.pinfold.shards.map.Route;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads and changes the cluster's collections and indexes. The directory stores them, and a change
/// completes when all shards have applied it.
///
/// Safe for use by many threads.
///
/// @param restores whether the caller is a restore, which may access a cluster that has the
///     [RestoreMarker]
/// @param token the fencing token of a [ScheduledRestore], or null
record Catalog(Router router, boolean restores, @Nullable String token) {
  Catalog(Router router, boolean restores) {
    this(router, restores, null);
  }

  /// Rejects access to a partly restored cluster, and by a restore that has lost its token.
  ///
  /// @throws ProblemException `restore_unfinished`, `restore_concurrent`
  void requireWhole() {
    if (token != null && map().listing(token) == null) {
      throw ScheduledRestore.superseded();
    }
    if (!restores && (map().epoch() == 0 || RestoreMarker.rejection(map()) != null)) {
      router.amendWithRetry(null);
      String reason = RestoreMarker.rejection(map());
      if (reason != null) {
        throw new ProblemException(
            Problem.of(Problem.Kind.UNAVAILABLE, ErrorCodes.RESTORE_UNFINISHED, reason));
      }
    }
  }

  /// Looks a collection up in the local map. The check comes second, so that a fenced restore never
  /// finds a collection of its successor.
  private @Nullable CollectionInfo listing(String name) {
    long epoch;
    CollectionInfo listing;
    do {
      epoch = map().epoch();
      listing = map().listing(name);
      requireWhole();
    } while (epoch != map().epoch());
    return listing;
  }

  ShardMap map() {
    return router.map();
  }

  /// @throws ProblemException `invalid_id`
  int slot(String id) {
    return map().hash().slot(Engine.idBytes(id, EngineOptions.DEFAULT));
  }

  /// Returns a collection, or null if it does not exist. Asks the directory only if the local map
  /// does not have it.
  @Nullable CollectionInfo find(String name) {
    if (map().listing(name) == null) {
      router.amendWithRetry(null);
    }
    return listing(name);
  }

  /// Returns a collection after refreshing the map, or null if it does not exist.
  @Nullable CollectionInfo fresh(String name) {
    router.amendWithRetry(null);
    return listing(name);
  }

  /// Returns a collection, creating it if necessary.
  CollectionInfo require(String name) {
    CollectionInfo listing = listing(name);
    while (listing == null) {
      router.amendWithRetry(new Event.CreateCollection(name));
      listing = listing(name);
    }
    return listing;
  }

  /// Returns the union of the schemas of the shards that can have matches for a filter.
  Schema schema(String name, Filter filter) {
    return Schema.join(
        name,
        describe(name, FilterSlots.of(filter, map().hash()), true).stream()
            .map(done -> Objects.requireNonNull(done.value()))
            .toList());
  }

  long count(String name) {
    return describe(name, null, false).stream().mapToLong(Reply.Done::number).sum();
  }

  private List<Reply.Done> describe(String name, @Nullable Set<Integer> slots, boolean schema) {
    requireWhole();
    return router.retry(
        () -> {
          List<Route> routes = router.routes(slots);
          CollectionInfo listing = find(name);
          return listing == null
              ? List.of()
              : router.askAll(
                  routes,
                  route -> new Request.Describe(route, listing.number(), schema),
                  Reply.Done.class);
        });
  }

  void drop(String name) {
    CollectionInfo listing = fresh(name);
    if (listing != null) {
      change(new Event.DropCollection(listing.number()));
    }
  }

  void rename(String from, String to) {
    CollectionInfo other = fresh(to);
    if (other != null && !from.equals(to) && count(to) == 0) {
      change(new Event.DropCollection(other.number()));
    }
    change(new Event.RenameCollection(require(from).number(), to));
  }

  /// Builds an index on all shards, or resumes a build that was started earlier.
  ///
  /// @param verify runs once all shards have built the index, and throws to reject it
  void createIndex(String name, Index wanted, Consumer<Index> verify) {
    router.amendWithRetry(null);
    int collection = require(name).number();
    Map<Integer, Problem> failures = change(new Event.CreateIndex(collection, wanted));
    CollectionInfo listing = map().listing(collection);
    Index index = listing == null ? null : listing.index(wanted.name());
    if (index == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.INDEX_DROPPED,
              "the index was dropped while it was being built"));
    }
    try {
      Problem failure = failures.get(index.id());
      if (failure != null) {
        throw new ProblemException(failure);
      }
      verify.accept(index);
    } catch (ProblemException e) {
      if (e.problem().kind() != Problem.Kind.UNAVAILABLE
          && e.problem().kind() != Problem.Kind.BUSY) {
        change(new Event.DropIndex(collection, index.id()));
      }
      throw e;
    }
    change(new Event.CompleteIndex(collection, index.id()));
  }

  boolean dropIndex(String name, String wanted) {
    CollectionInfo listing = fresh(name);
    Index index = listing == null ? null : listing.index(wanted);
    if (listing != null && index != null) {
      change(new Event.DropIndex(listing.number(), index.id()));
    }
    return index != null;
  }

  /// Applies a catalog change on all shards, and returns the index builds that failed, by index id.
  /// A shard that is not ready yet catches up before it serves requests.
  private Map<Integer, Problem> change(Event event) {
    requireWhole();
    router.amendWithRetry(event);
    long catalog = map().header().catalog();
    Map<Integer, Problem> failures = new HashMap<>();
    router
        .retry(
            () ->
                router.askAll(
                    map().shards().stream()
                        .filter(
                            shard ->
                                shard.id() != Shard.DIRECTORY
                                    && (shard.stage() == Shard.Stage.READY
                                        || !shard.slots().isEmpty()))
                        .map(shard -> new Route(shard.id(), shard.slots(), catalog))
                        .toList(),
                    route -> new Request.Sync(route.shard(), catalog),
                    Reply.Synced.class))
        .forEach(synced -> failures.putAll(synced.failures()));
    return failures;
  }

  /// Replaces the stored collection name in a shard's error with the name that users know.
  static ProblemException named(ProblemException e, CollectionInfo listing) {
    Problem problem = e.problem();
    String stored = CollectionInfo.stored(listing.number());
    if (!problem.message().contains(stored) && !problem.details().containsValue(stored)) {
      return e;
    }
    Map<String, Object> details = new LinkedHashMap<>(problem.details());
    details.replaceAll((_, value) -> value.equals(stored) ? listing.name() : value);
    return new ProblemException(
        new Problem(
            problem.code(),
            problem.kind(),
            problem.message().replace(stored, listing.name()),
            details),
        e);
  }
}
