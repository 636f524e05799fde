package dev.pinfold.shards.router;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.query.Filter;
import dev.pinfold.documents.query.FilterSlots;
import dev.pinfold.documents.schema.Schema;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.transaction.EngineOptions;
import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.Index;
import dev.pinfold.shards.map.Listing;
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

/// The collections and their indexes. The directory has them, and a change has ended when all
/// shards know it.
///
/// Safe for use by many threads.
record Catalog(Router router) {
  ShardMap map() {
    return router.map();
  }

  /// @throws ProblemException `invalid_id`
  int slot(String id) {
    return map().hash().slot(Engine.idBytes(id, EngineOptions.DEFAULT));
  }

  /// A collection; null if there is none. Only for that the directory is asked.
  @Nullable Listing find(String name) {
    if (map().listing(name) == null) {
      router.insistOn(null);
    }
    return map().listing(name);
  }

  /// As it is now.
  @Nullable Listing fresh(String name) {
    router.insistOn(null);
    return map().listing(name);
  }

  /// A collection, which is made if there is none.
  Listing require(String name) {
    Listing listing = map().listing(name);
    while (listing == null) {
      router.insistOn(new Event.CreateCollection(name));
      listing = map().listing(name);
    }
    return listing;
  }

  /// The schemas of the shards that can have the documents of a filter, joined.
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
    return router.insist(
        () -> {
          List<Route> routes = router.routes(slots);
          Listing listing = find(name);
          return listing == null
              ? List.of()
              : router.askAll(
                  routes,
                  route -> new Request.Describe(route, listing.number(), schema),
                  Reply.Done.class);
        });
  }

  void drop(String name) {
    Listing listing = fresh(name);
    if (listing != null) {
      change(new Event.DropCollection(listing.number()));
    }
  }

  void rename(String from, String to) {
    Listing other = fresh(to);
    if (other != null && !from.equals(to) && count(to) == 0) {
      change(new Event.DropCollection(other.number()));
    }
    change(new Event.RenameCollection(require(from).number(), to));
  }

  /// Has all shards build an index, or goes on with one that was begun.
  ///
  /// @param verify is run when all have it, and refuses it by an exception
  void createIndex(String name, Index wanted, Consumer<Index> verify) {
    router.insistOn(null);
    int collection = require(name).number();
    Map<Integer, Problem> failures = change(new Event.CreateIndex(collection, wanted));
    Listing listing = map().listing(collection);
    Index index = listing == null ? null : listing.index(wanted.name());
    if (index == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT, "index_dropped", "the index was dropped while it was built"));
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
    Listing listing = fresh(name);
    Index index = listing == null ? null : listing.index(wanted);
    if (listing != null && index != null) {
      change(new Event.DropIndex(listing.number(), index.id()));
    }
    return index != null;
  }

  /// Returns why indexes cannot be built. A shard that is not ready yet catches up before it
  /// serves.
  private Map<Integer, Problem> change(Event event) {
    router.insistOn(event);
    long catalog = map().header().catalog();
    Map<Integer, Problem> failures = new HashMap<>();
    router
        .insist(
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

  /// A problem of a shard, with the name that users know its collection by.
  static ProblemException named(ProblemException e, Listing listing) {
    Problem problem = e.problem();
    String stored = Listing.stored(listing.number());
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
