package dev.pinfold.mongo.store;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Operation;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.IndexCursor;
import dev.pinfold.documents.IndexScan;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.query.ComputedIndex;
import dev.pinfold.documents.query.Explanation;
import dev.pinfold.documents.query.Filter;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.Query;
import dev.pinfold.documents.query.Rows;
import dev.pinfold.documents.query.Sort;
import dev.pinfold.documents.schema.Schema;
import dev.pinfold.documents.value.OrderedKey;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.mongo.language.Filters;
import dev.pinfold.mongo.language.LazyStreams;
import dev.pinfold.mongo.language.Selection;
import dev.pinfold.mongo.language.TextQuery;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Scored;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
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

  /// The largest limit for which the engine sorts without an index.
  private static final int ENGINE_SORT_MAX = 1_000;

  /// A query with a small limit first tries this fraction of the collection in id order.
  private static final int EARLY_SHARE = 32;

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
    BsonValue natural =
        selection.sorts() && !sharded
            ? Objects.requireNonNull(selection.sort()).get("$natural")
            : null;
    if (natural != null && catalog.has(namespace)) {
      return selection.matching(
          new NaturalOrder(this, namespace, catalog.insertionOrder(namespace), selection.context())
              .read(Numbers.real(natural) < 0, catalog.count(namespace), () -> size(namespace)));
    }
    List<BsonValue> ids = catalog.has(namespace) ? Pushdown.ids(selection) : List.of();
    if (ids != null) {
      return selection.among(ofIds(ids, key -> get(namespace, key)));
    }
    TextQuery text = TextQuery.in(selection.filter());
    Filter placement = sharded ? IdConditions.placement(selection) : null;
    // The text index would need all shards.
    Stream<BsonDocument> searched =
        text == null || placement != null ? null : search(namespace, text, selection, plans);
    if (searched != null) {
      return searched;
    }
    if (text != null && selection.sorts()) {
      // The engine cannot sort by the score.
      return selection.among(find(namespace, selection.sorted(null, Selection.ALL), plans));
    }

    Pushdown pushdown = pushdown(namespace, selection, placement);
    BsonDocument indexable = selection.indexable();
    Stream<BsonDocument> few =
        sharded || selection.sorts() ? null : few(namespace, pushdown, indexable, plans);
    if (few != null) {
      return selection.among(few);
    }
    Filter pushed = pushdown.filter(indexable);
    Filter filter = placement == null ? pushed : new Filter.And(List.of(placement, pushed));
    KeyScan scan = placement == null ? keyScan(namespace, selection, pushdown, filter) : null;
    if (scan != null) {
      plans.accept(scan.explanation(catalog.count(namespace)));
      return read(namespace, scan, selection);
    }
    Sort sort = selection.sorts() ? pushdown.sort(Objects.requireNonNull(selection.sort())) : null;
    // The engine's own sort knows neither allowDiskUse nor the limit for temporary files.
    boolean mayUseDisk = selection.context().memory().files().isAllowed();
    boolean isLarge = selection.wanted() > ENGINE_SORT_MAX && (!sharded || !mayUseDisk);
    if (sort != null && isLarge && !hasIndexFor(namespace, sort)) {
      sort = null;
    }
    // The planner uses the limit to cost an index that provides the sort order.
    int limit =
        sort == null || selection.wanted() > Integer.MAX_VALUE ? 0 : (int) selection.wanted();
    Query query = new Query(filter, sort == null ? Sort.NONE : sort, limit, null);
    Found found = guarded(() -> new Found(namespace, query));
    Stream<BsonDocument> documents = stream(found::next, found::close);
    Explanation plan = found.plan;
    plans.accept(plan);
    if (sort != null && isLarge && !mayUseDisk && !plan.sort().equals("by index")) {
      documents.close();
      Found unsorted = guarded(() -> new Found(namespace, new Query(filter, Sort.NONE, 0, null)));
      return selection.among(stream(unsorted::next, unsorted::close));
    }
    if (sort != null || selection.sort() == null) {
      return selection.matching(documents);
    }
    return selection.sorts()
        ? selection.among(documents)
        : inUsualOrder(namespace, selection, filter, plan, documents);
  }

  /// Returns the documents with one value in an index, sorted by id, or null unless the filter asks
  /// for that and they are few. This avoids planning, which a `$lookup` would repeat for each
  /// document.
  private @Nullable Stream<BsonDocument> few(
      Namespace namespace, Pushdown pushdown, BsonDocument filter, Consumer<Explanation> plans) {
    CoveredRange.Equality equality = new CoveredRange(pushdown).equality(filter);
    IndexDefinition index =
        equality == null
            ? null
            : plainIndexes(namespace).stream()
                .filter(equality::isServedBy)
                .findFirst()
                .orElse(null);
    IndexScan all = index == null ? null : entries(namespace, index.name());
    if (equality == null || index == null || all == null) {
      return null;
    }
    List<String> keys = guarded(() -> firstKeys(all.equal(equality.value())));
    if (keys.size() > FEW) {
      return null;
    }
    plans.accept(new KeyScan(index.name(), List.of(), 1, false, false).explanation(keys.size()));
    Map<BsonValue, String> byId = new TreeMap<>(Collation.SIMPLE);
    keys.forEach(key -> byId.put(Ids.of(key), key));
    return byId.values().stream().map(key -> get(namespace, key)).filter(Objects::nonNull);
  }

  /// Returns the keys of the documents that have an entry in a unique index.
  List<String> holders(Namespace namespace, String index, List<String> values) {
    IndexScan all = entries(namespace, index);
    return all == null ? List.of() : guarded(() -> firstKeys(all.equal(values.toArray())));
  }

  private static List<String> firstKeys(IndexScan range) {
    List<String> keys = new ArrayList<>();
    try (IndexCursor cursor = range.open()) {
      while (keys.size() <= FEW && cursor.next()) {
        keys.add(cursor.id());
      }
    }
    return keys;
  }

  /// Finds documents with the text index. Returns null if `$text` is only one of several
  /// alternatives, if a collation applies to the fields before the text, or if the view is older
  /// than the index.
  private @Nullable Stream<BsonDocument> search(
      Namespace namespace, TextQuery text, Selection selection, Consumer<Explanation> plans) {
    TextIndex index = TextIndex.of(catalog, namespace);
    IndexScan all = index == null ? null : entries(namespace, index.name());
    if (index == null
        || all == null
        || (!index.prefix().isEmpty() && !selection.context().collation().equals(Collation.SIMPLE))
        || Filters.conjuncts(selection.filter()).noneMatch(each -> each.getKey().equals("$text"))) {
      return null;
    }
    BsonDocument sort = Objects.requireNonNullElseGet(selection.sort(), BsonDocument::new);
    boolean sorted = sort.values().stream().allMatch(Scored::isRequestedBy);
    plans.accept(
        new KeyScan(index.name(), List.of(), 1, sorted, false)
            .explanation(catalog.count(namespace)));
    TextScan scan =
        new TextScan(
            all.equal(index.prefixKey(selection.filter())), text, selection.context().memory());
    Stream<BsonDocument> documents =
        stream(scan::next, scan::close)
            .mapMulti(
                (hit, each) ->
                    Optional.ofNullable(get(namespace, hit.id()))
                        .ifPresent(document -> each.accept(new Scored(document, hit.score()))));
    return sorted ? selection.matching(documents) : selection.among(documents);
  }

  /// Returns whether an index has the paths of a sort, and so may provide its order.
  private boolean hasIndexFor(Namespace namespace, Sort sort) {
    List<Path> paths = sort.fields().stream().map(Sort.Field::path).toList();
    return catalog.require(namespace).indexes().stream()
        .anyMatch(index -> index.paths().containsAll(paths));
  }

  private Pushdown pushdown(Namespace namespace, Selection selection, @Nullable Filter placement) {
    return new Pushdown(
        guarded(
            () ->
                view.schema(
                    namespace.stored(), Objects.requireNonNullElseGet(placement, Filter::all))),
        selection.context().collation(),
        selection.context().memory(),
        () -> placement == null && hasIds(namespace));
  }

  /// Returns a plan on MongoDB's own index entries, if the engine has no better one.
  private @Nullable KeyScan keyScan(
      Namespace namespace, Selection selection, Pushdown pushdown, Filter filter) {
    KeyScan best = null;
    for (IndexDefinition index : catalog.require(namespace).indexes()) {
      ComputedIndex computed = ComputedIndex.of(index);
      KeyPattern pattern =
          computed == null || !computed.function().equals(KeyPattern.FUNCTION)
              ? null
              : KeyPattern.of(computed);
      IndexScan all =
          pattern == null || !pattern.extendsEngine() ? null : entries(namespace, index.name());
      KeyScan scan =
          pattern == null || all == null
              ? null
              : KeyScan.plan(IndexParts.indexOf(index.name()), pattern, all, selection, pushdown);
      if (scan != null && (best == null || KeyScan.PREFERENCE.compare(scan, best) > 0)) {
        best = scan;
      }
    }
    if (best == null) {
      return null;
    }
    Explanation engine =
        guarded(
            () -> {
              try (Rows rows =
                  view.rows(namespace.stored(), new Query(filter, Sort.NONE, 0, null))) {
                return rows.explain();
              }
            });
    boolean needsKeys = best.sorted() || !selection.context().collation().equals(Collation.SIMPLE);
    return engine.plan().equals("scan") || (needsKeys && engine.estimatedRows() > FEW)
        ? best
        : null;
  }

  private Stream<BsonDocument> read(Namespace namespace, KeyScan scan, Selection selection) {
    Set<String> seen = new HashSet<>();
    Stream<String> keys =
        keys(scan.ranges())
            .filter(
                key -> {
                  if (scan.repeats() && !seen.contains(key)) {
                    selection
                        .context()
                        .memory()
                        .reserve(MemoryBudget.FIELD_BYTES + 2L * key.length());
                  }
                  return !scan.repeats() || seen.add(key);
                });
    Stream<BsonDocument> documents = keys.map(key -> get(namespace, key)).filter(Objects::nonNull);
    if (scan.sorted() || selection.sort() == null) {
      return selection.matching(documents);
    }
    if (selection.sorts()) {
      return selection.among(documents);
    }
    try (Stream<String> first = keys(scan.ranges())) {
      return first.skip(FEW).findAny().isPresent()
          ? selection.matching(documents)
          : selection.sorted(BY_ID, selection.wanted()).among(documents);
    }
  }

  /// Returns the document key of each entry in some ranges.
  private Stream<String> keys(List<IndexScan> ranges) {
    Iterator<IndexScan> rest = ranges.iterator();
    Deque<IndexCursor> current = new ArrayDeque<>(1);
    return stream(
        () -> {
          Operation.progress(Operation.STEP);
          while (current.isEmpty() || !current.element().next()) {
            if (!current.isEmpty()) {
              current.pop().close();
            }
            if (!rest.hasNext()) {
              return null;
            }
            current.push(rest.next().open());
          }
          return current.element().id();
        },
        () -> current.forEach(IndexCursor::close));
  }

  /// Returns all documents if several of the paths have ever contained arrays, and otherwise none.
  Stream<BsonDocument> ifSeveralArrays(Namespace namespace, Set<String> paths) {
    Schema schema = guarded(() -> view.schema(namespace.stored(), Filter.all()));
    if (paths.stream()
            .filter(path -> Pushdown.isThroughArray(schema, Ids.path(Values.path(path))))
            .count()
        < 2) {
      return Stream.empty();
    }
    Found all = guarded(() -> new Found(namespace, new Query(Filter.all(), Sort.NONE, 0, null)));
    return stream(all::next, all::close);
  }

  private long size(Namespace namespace) {
    IndexScan ids = entries(namespace, Ids.INDEX);
    return ids == null ? Long.MAX_VALUE : count(ids);
  }

  private long count(IndexScan range) {
    return guarded(
        () -> {
          long count = 0;
          try (IndexCursor entries = range.open()) {
            for (; entries.next(); count++) {
              Operation.progress(Operation.STEP);
            }
          }
          return count;
        });
  }

  /// Returns the number of matches if an index covers the filter.
  OptionalLong count(Namespace namespace, Selection selection) {
    if (catalog.has(namespace) && !sharded) {
      CoveredRange covered = new CoveredRange(pushdown(namespace, selection, null));
      for (IndexDefinition index : plainIndexes(namespace)) {
        IndexScan all = entries(namespace, index.name());
        IndexScan range = all == null ? null : covered.in(index, all, selection.filter());
        if (range != null) {
          return OptionalLong.of(count(range));
        }
      }
    }
    return OptionalLong.empty();
  }

  private List<IndexDefinition> plainIndexes(Namespace namespace) {
    Collection collection = catalog.require(namespace);
    return collection.indexes().stream()
        .filter(
            index -> ComputedIndex.of(index) == null && collection.rule(index).lifetime() == null)
        .toList();
  }

  /// Returns matches that contain every value at a path. Without a filter, an index on the path
  /// leads to one document for each value.
  Stream<BsonDocument> withEachValue(Namespace namespace, String dotted, Selection selection) {
    if (catalog.has(namespace)
        && !sharded
        && selection.filter().isEmpty()
        && selection.context().collation().equals(Collation.SIMPLE)) {
      Pushdown pushdown = pushdown(namespace, selection, null);
      Path path = pushdown.stored(dotted);
      for (IndexDefinition index : plainIndexes(namespace)) {
        IndexScan all =
            index.paths().getFirst().equals(path)
                    && index.fields() == index.paths().size()
                    && (!index.sparse() || index.fields() == 1)
                    && pushdown.isSorted(index.paths().getFirst())
                ? entries(namespace, index.name())
                : null;
        if (all != null) {
          return firstOfEachValue(namespace, all);
        }
      }
    }
    return find(namespace, selection, _ -> {});
  }

  private Stream<BsonDocument> firstOfEachValue(Namespace namespace, IndexScan all) {
    AtomicReference<IndexScan> rest = new AtomicReference<>(all);
    return stream(
        () -> {
          try (IndexCursor cursor = Objects.requireNonNull(rest.get()).open()) {
            if (!cursor.next()) {
              return null;
            }
            byte[] position = cursor.position();
            byte[] afterValue = Arrays.copyOf(position, OrderedKey.skip(position, 0) + 1);
            afterValue[afterValue.length - 1] = (byte) 0xFF;
            rest.set(all.behind(afterValue));
            return get(namespace, cursor.id());
          }
        },
        () -> {});
  }

  private Stream<BsonDocument> inUsualOrder(
      Namespace namespace,
      Selection selection,
      Filter filter,
      Explanation plan,
      Stream<BsonDocument> documents) {
    IndexScan ids = plan.plan().equals("scan") ? entries(namespace, Ids.INDEX) : null;
    if (ids == null) {
      return plan.estimatedRows() > FEW
          ? selection.matching(documents)
          : selection.sorted(BY_ID, selection.wanted()).among(documents);
    }
    if (sharded || selection.wanted() > FEW || selection.filter().isEmpty()) {
      return byIds(namespace, selection, filter, ids, documents);
    }
    // A query with a small limit often ends among the first documents.
    Set<String> early = new HashSet<>();
    Stream<BsonDocument> first =
        selection.matching(
            keys(List.of(ids))
                .limit(FEW + plan.documents() / EARLY_SHARE)
                .map(key -> get(namespace, key))
                .filter(Objects::nonNull));
    return LazyStreams.concat(
            first.filter(document -> early.add(Ids.key(Ids.of(document)))),
            () ->
                byIds(namespace, selection, filter, ids, documents)
                    .filter(document -> !early.contains(Ids.key(Ids.of(document)))))
        .onClose(documents::close);
  }

  /// Returns the matches of a full scan in the order of the id index.
  private Stream<BsonDocument> byIds(
      Namespace namespace,
      Selection selection,
      Filter filter,
      IndexScan ids,
      Stream<BsonDocument> documents) {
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
    return selection.matching(
        keys(List.of(ids)).map(key -> get(namespace, key)).filter(Objects::nonNull));
  }

  /// Returns the entries of an index, or null if the view lacks it. A collection that was not
  /// created through this server has no id index.
  private @Nullable IndexScan entries(Namespace namespace, String index) {
    try {
      return view.entries(namespace.stored(), index);
    } catch (ProblemException e) {
      if (e.problem().code().equals(ErrorCodes.INDEX_NOT_FOUND)) {
        return null;
      }
      throw e;
    }
  }

  private boolean hasIds(Namespace namespace) {
    IndexScan ids = entries(namespace, Ids.INDEX);
    return ids != null
        && guarded(
            () -> {
              try (IndexCursor without = ids.equal(OrderedKey.Special.MISSING).open()) {
                return !without.next();
              }
            });
  }

  private synchronized <T> Stream<T> stream(Supplier<@Nullable T> next, Runnable close) {
    open.add(close);
    return LazyStreams.<T>stream(() -> guarded(() -> open.contains(close) ? next.get() : null))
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
