package dev.pinfold.shards.router;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Operation;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.index.IndexEntry;
import dev.pinfold.documents.query.Filter;
import dev.pinfold.documents.query.FilterSlots;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.schema.Schema;
import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.value.Portable;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.shards.map.CollectionInfo;
import dev.pinfold.shards.map.CounterShare;
import dev.pinfold.shards.map.Index;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import dev.pinfold.shards.wire.RetryableErrors;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A read view of a sharded cluster. Safe for use by many threads; calls are serialized.
final class ShardedView extends ReadView {
  private final Router router;
  private final Catalog catalog;

  /// Whether all reads are from one snapshot. If not, it takes snapshots of shards as they
  /// are read.
  private final boolean whole;

  private final List<ClusterSnapshot> snapshots = new ArrayList<>();
  private final Map<String, Optional<CollectionInfo>> listings = new ConcurrentHashMap<>();
  private final Shards shards = new Shards(null);
  private final long age;
  /// The reads so far, or null unless the view covers only one hash tag.
  private @Nullable TagReads tagReads;

  private Runnable restarted = () -> {};
  private int cursors;
  private boolean closed;

  ShardedView(Router router, Catalog catalog, boolean whole) {
    this(router, catalog, whole, null);
  }

  /// See [dev.pinfold.documents.ShardIsolation#tagView].
  ShardedView(Catalog catalog, String tag, Runnable restarted) {
    this(catalog.router(), catalog, true, tag);
    this.restarted = restarted;
  }

  private ShardedView(Router router, Catalog catalog, boolean whole, @Nullable String tag) {
    catalog.requireWhole();
    this.router = router;
    this.catalog = catalog;
    this.whole = whole;
    this.age = router.age();
    if (tag != null) {
      int slot = catalog.map().slot(tag);
      tagReads = new TagReads(slot);
      snapshots.add(snapshot(Set.of(slot)));
    } else if (whole) {
      snapshots.add(snapshot(null));
    }
  }

  private ClusterSnapshot snapshot(@Nullable Set<Integer> slots) {
    return router.retry(() -> new ClusterSnapshot(router, router.routes(slots), age));
  }

  /// Moves from the snapshot of one hash tag to a snapshot of all shards. Open cursors stay on the
  /// first, where they have the same results.
  private void widen(TagReads reads) {
    ClusterSnapshot earlier = snapshots.getFirst();
    snapshots.addFirst(snapshot(null));
    tagReads = null;
    boolean same = false;
    try {
      same = reads.areSameIn(new Shards(earlier), shards);
    } finally {
      if (!same) {
        dropSnapshots();
      }
    }
    if (!same) {
      restarted.run();
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.TRANSACTION_RESTARTED,
              "the transaction cannot extend its snapshot beyond one hash tag, because its earlier reads may have changed: retry it"));
    }
  }

  private void dropSnapshots() {
    snapshots.forEach(ClusterSnapshot::close);
    snapshots.clear();
  }

  private @Nullable CollectionInfo listing(String collection) {
    return listings
        .computeIfAbsent(collection, name -> Optional.ofNullable(catalog.find(name)))
        .orElse(null);
  }

  @Override
  protected ShardedSource source(String collection) {
    return new ShardedSource(catalog, shards, collection, listing(collection), false);
  }

  @Override
  protected @Nullable IndexDefinition index(String collection, String name) {
    CollectionInfo listing = listing(collection);
    Index index = listing == null ? null : listing.index(name);
    return index == null || !index.ready() ? null : index.definition();
  }

  @Override
  protected RecordCursor entries(
      String collection, IndexDefinition index, byte[] from, byte[] to, boolean down) {
    return source(collection)
        .entries(
            index,
            IndexEntry.position(from),
            IndexEntry.position(to),
            down,
            item -> IndexEntry.key(index.id(), item.place()));
  }

  /// Reads the schema after the snapshot. Schemas only widen, so it covers every document in the
  /// view.
  @Override
  public Schema schema(String collection, Filter filter) {
    shards.reading(() -> shards.connections(FilterSlots.of(filter, catalog.map().hash())));
    return catalog.schema(collection, filter);
  }

  @Override
  public @Nullable ValueReader read(String collection, String id) {
    return read(collection, List.of(id)).getFirst();
  }

  @Override
  public List<@Nullable ValueReader> read(String collection, List<String> ids) {
    Map<String, byte[]> found = source(collection).documents(ids);
    List<@Nullable ValueReader> documents = new ArrayList<>();
    for (String id : ids) {
      byte[] document = found.get(id);
      documents.add(document == null ? null : Portable.reader(document));
    }
    return documents;
  }

  @Override
  public long counter(String name) {
    return counters(CounterShare.prefix(name)).getOrDefault(name, 0L);
  }

  @Override
  public void counters(String prefix, BiConsumer<String, Long> action) {
    counters(prefix).forEach(action);
  }

  private Map<String, Long> counters(String prefix) {
    Map<String, Long> sums =
        new TreeMap<>(Comparator.comparing(name -> name.getBytes(UTF_8), Arrays::compareUnsigned));
    shards
        .reading(
            () ->
                shards.ask(
                    shards.connections(null), _ -> new Request.Count(prefix), Reply.Counted.class))
        .forEach(
            counted ->
                counted
                    .counters()
                    .forEach(
                        (share, value) ->
                            sums.merge(CounterShare.counter(share), value, Long::sum)));
    sums.values().removeIf(sum -> sum == 0);
    return sums;
  }

  @Override
  public synchronized void close() {
    closed = true;
    dropSnapshots();
  }

  private final class Shards implements ShardReader {
    /// The only snapshot to read, or null for the view's current one.
    private final @Nullable ClusterSnapshot only;

    Shards(@Nullable ClusterSnapshot only) {
      this.only = only;
    }

    @Override
    public List<ShardConnection> connections(@Nullable Set<Integer> slots) {
      synchronized (ShardedView.this) {
        requireOpen();
        if (tagReads != null && !tagReads.covers(slots)) {
          widen(tagReads);
        }
        for (ClusterSnapshot snapshot : only == null ? snapshots : List.of(only)) {
          List<ShardConnection> connections = snapshot.connections(slots);
          if (connections != null) {
            return connections;
          }
        }
        if (slots != null && slots.isEmpty()) {
          return List.of();
        }
        snapshots.add(new ClusterSnapshot(router, router.routes(slots), age));
        return Objects.requireNonNull(snapshots.getLast().connections(slots));
      }
    }

    private void requireOpen() {
      if (closed) {
        throw new IllegalStateException("the view is closed");
      }
    }

    private boolean isKept(ShardConnection connection) {
      return snapshots.stream().anyMatch(snapshot -> snapshot.has(connection));
    }

    @Override
    public <T> List<T> ask(
        List<ShardConnection> connections,
        Function<ShardConnection, Request> request,
        Class<T> reply) {
      synchronized (ShardedView.this) {
        requireOpen();
        if (!connections.stream().allMatch(this::isKept)) {
          throw RetryableErrors.elsewhere("the read view has lost its connection to a shard");
        }
        TagReads reads = tagReads;
        try {
          return ShardConnection.askAll(
              connections,
              reads == null ? request : request.andThen(reads::record),
              reply,
              Operation::check);
        } catch (RuntimeException e) {
          // Closing the connection of an abandoned request stops its work on the shard.
          if ((e instanceof ProblemException problem && RetryableErrors.isRetryable(problem))
              || connections.stream().anyMatch(each -> each.conversation().awaits())) {
            dropSnapshots();
          }
          throw e;
        }
      }
    }

    @Override
    public int cursor() {
      synchronized (ShardedView.this) {
        return ++cursors;
      }
    }

    @Override
    public <T extends @Nullable Object> T reading(Supplier<T> read) {
      if (!whole) {
        return router.retry(read);
      }
      try {
        synchronized (ShardedView.this) {
          requireOpen();
          if (snapshots.isEmpty()) {
            throw RetryableErrors.elsewhere("the read view has lost its connection to a shard");
          }
          return read.get();
        }
      } catch (ProblemException e) {
        throw RetryableErrors.isRetryable(e)
            ? new ProblemException(
                Problem.of(
                    Problem.Kind.BUSY,
                    ErrorCodes.VIEW_LOST,
                    "a replica that served this read view has stopped or moved: open a new view"),
                e)
            : e;
      }
    }

    @Override
    public void close(List<ShardConnection> connections, int cursor) {
      synchronized (ShardedView.this) {
        try {
          if (!closed) {
            Operation.withoutLimits(
                () ->
                    ask(
                        connections.stream().filter(this::isKept).toList(),
                        _ -> new Request.Close(cursor),
                        Boolean.class));
          }
        } catch (ProblemException e) { // A lost connection has already closed its cursors.
          if (!RetryableErrors.isRetryable(e)) {
            throw e;
          }
        }
      }
    }
  }
}
