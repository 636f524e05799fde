package dev.pinfold.mongo.store;

import dev.pinfold.base.Operation;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.IndexCursor;
import dev.pinfold.documents.IndexScan;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.query.Explanation;
import dev.pinfold.documents.query.Filter;
import dev.pinfold.documents.query.Query;
import dev.pinfold.documents.query.Rows;
import dev.pinfold.documents.query.Sort;
import dev.pinfold.documents.value.OrderedKey;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.mongo.language.LazyStreams;
import dev.pinfold.mongo.language.Selection;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.Values;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// Finds documents in one read view. Without a sort, results are in id order, or in index order if
/// an index finds many.
///
/// Safe for use by many threads. Closing it makes its open streams fail.
final class Snapshot implements AutoCloseable {
  /// Results up to this number are sorted by id, whichever index finds them.
  private static final int FEW = 100;

  /// The estimated size of an open engine cursor.
  private static final int CURSOR_BYTES = 2 << 10;

  private static final BsonDocument BY_ID = Values.document("_id", 1);

  private final Catalog catalog;
  private final ReadView view;
  private final boolean sharded;
  private final Set<Runnable> open = new HashSet<>();
  private boolean closed;

  Snapshot(ReadView view, Catalog catalog, boolean sharded) {
    this.catalog = catalog;
    this.view = view;
    this.sharded = sharded;
  }

  private synchronized <T extends @Nullable Object> T guarded(Supplier<T> read) {
    Code.CURSOR_NOT_FOUND.unless(!closed, "the cursor is closed");
    return read.get();
  }

  @Nullable BsonDocument get(Namespace namespace, String key) {
    return Ids.fits(key) ? Ids.read(key, guarded(() -> view.read(namespace.stored(), key))) : null;
  }

  /// Returns the documents with the given ids, sorted by id.
  static Stream<BsonDocument> ofIds(
      List<BsonValue> ids, Function<String, @Nullable BsonDocument> get) {
    return Collation.SIMPLE.set(ids).stream()
        .map(Ids::key)
        .map(
            key -> {
              Operation.progress(8 * Operation.STEP);
              return get.apply(key);
            })
        .filter(Objects::nonNull);
  }

  /// @param plans receives the query plan
  Stream<BsonDocument> find(Namespace namespace, Selection selection, Consumer<Explanation> plans) {
    // Validate the filter and the sort before using them.
    selection.among(Stream.empty()).close();
    List<BsonValue> ids = catalog.has(namespace) ? Pushdown.ids(selection) : List.of();
    if (ids != null) {
      return selection.among(ofIds(ids, key -> get(namespace, key)));
    }
    Filter placement = sharded ? Pushdown.placement(selection) : null;
    Pushdown pushdown =
        new Pushdown(
            guarded(
                () ->
                    view.schema(
                        namespace.stored(), Objects.requireNonNullElseGet(placement, Filter::all))),
            selection.context().collation(),
            selection.context().memory(),
            () -> placement == null && hasIds(namespace));
    Filter filter =
        placement == null
            ? pushdown.filter(selection.filter())
            : new Filter.And(List.of(placement, pushdown.filter(selection.filter())));
    Sort sort = selection.sorts() ? pushdown.sort(Objects.requireNonNull(selection.sort())) : null;
    // The planner uses the limit to cost an index that provides the sort order.
    int limit =
        sort == null || selection.wanted() > Integer.MAX_VALUE ? 0 : (int) selection.wanted();
    Query query = new Query(filter, sort == null ? Sort.NONE : sort, limit, null);
    Found found = guarded(() -> new Found(namespace, query));
    Stream<BsonDocument> documents = stream(found::next, found::close);
    Explanation plan = found.plan;
    plans.accept(plan);
    if (sort != null || selection.sort() == null) {
      return selection.matching(documents);
    }
    return selection.sorts()
        ? selection.among(documents)
        : inUsualOrder(namespace, selection, filter, plan, documents);
  }

  private Stream<BsonDocument> inUsualOrder(
      Namespace namespace,
      Selection selection,
      Filter filter,
      Explanation plan,
      Stream<BsonDocument> documents) {
    IndexScan ids = plan.plan().equals("scan") ? ids(namespace) : null;
    if (ids != null) {
      // A full scan is several times faster than the id index, and may find only a few matches.
      try (documents) {
        List<BsonValue> first =
            selection.filter().isEmpty()
                ? null
                : selection.matching(documents).limit(FEW + 1).map(Ids::of).toList();
        if (first != null && first.size() <= FEW) {
          return ofIds(first, key -> get(namespace, key));
        }
      }
      if (sharded) { // Looking up each document would need one request per document.
        Found all =
            guarded(
                () ->
                    new Found(
                        namespace,
                        new Query(
                            filter,
                            new Sort(List.of(new Sort.Field(Path.of(Ids.MEMBER), false))),
                            0,
                            null)));
        return selection.matching(stream(all::next, all::close));
      }
      IndexCursor cursor = guarded(ids::open);
      return selection.matching(
          stream(() -> cursor.next() ? get(namespace, cursor.id()) : null, cursor::close));
    }
    return plan.estimatedRows() > FEW
        ? selection.matching(documents)
        : new Selection(selection.filter(), BY_ID, selection.wanted(), selection.context())
            .among(documents);
  }

  /// Returns the id index, or null for a collection that was not created through this server.
  private @Nullable IndexScan ids(Namespace namespace) {
    try {
      return view.entries(namespace.stored(), Ids.INDEX);
    } catch (ProblemException e) {
      if (e.problem().code().equals("index_not_found")) {
        return null;
      }
      throw e;
    }
  }

  private boolean hasIds(Namespace namespace) {
    IndexScan ids = ids(namespace);
    return ids != null
        && guarded(
            () -> {
              try (IndexCursor without = ids.equal(OrderedKey.Special.MISSING).open()) {
                return !without.next();
              }
            });
  }

  private synchronized Stream<BsonDocument> stream(
      Supplier<@Nullable BsonDocument> next, Runnable close) {
    open.add(close);
    return LazyStreams.<BsonDocument>stream(
            () -> guarded(() -> open.contains(close) ? next.get() : null))
        .onClose(() -> end(close));
  }

  private synchronized void end(Runnable close) {
    if (open.remove(close)) {
      close.run();
    }
  }

  /// All results of an engine query. After the limit it continues without one, because the complete
  /// filter may reject some results.
  private final class Found {
    private final Namespace namespace;
    private final Query query;
    private final Explanation plan;
    private final Operation operation = Operation.current();
    private @Nullable Rows rows;
    private long given;

    /// The bytes reserved for the engine's cursor and for the row that it keeps.
    private long reserved;

    Found(Namespace namespace, Query query) {
      this.namespace = namespace;
      this.query = query;
      retain(0);
      Rows opened = view.rows(namespace.stored(), query);
      this.rows = opened;
      this.plan = opened.explain();
    }

    private void retain(int rowBytes) {
      long needed = CURSOR_BYTES + rowBytes;
      if (needed > reserved) {
        operation.reserve(needed - reserved);
      } else {
        operation.release(reserved - needed);
      }
      reserved = needed;
    }

    @Nullable BsonDocument next() {
      Rows current = Objects.requireNonNull(rows);
      if (given++ == query.limit() && query.limit() > 0) {
        Rows rest = view.rows(namespace.stored(), query.limitedTo(0).from(current.pageToken()));
        current.close();
        current = rest;
        rows = rest;
      }
      if (!current.next()) {
        close();
        return null;
      }
      retain(current.row().packed().length);
      return Ids.read(current.row().id(), new ValueReader(current.row().packed(), current.names()));
    }

    void close() {
      if (rows != null) {
        rows.close();
        rows = null;
      }
      operation.release(reserved);
      reserved = 0;
    }
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      List.copyOf(open).forEach(this::end);
      view.close();
    }
  }
}
