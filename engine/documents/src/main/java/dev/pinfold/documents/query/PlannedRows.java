package dev.pinfold.documents.query;

import dev.pinfold.base.Operation;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.index.IndexEntry;
import dev.pinfold.documents.storage.RecordCursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Executes the cheapest plan of a query. If there is no sort, or an index provides the order, only
/// one row is in memory at a time. Other sorts buffer rows up to the query's limit and spill to
/// disk when they exceed their memory budget.
///
/// Used by one thread. Must be closed.
final class PlannedRows implements Results {

  /// What a key of a document in a union of indexes takes, and the share of the heap that all of
  /// them may.
  private static final int KEY_BYTES = 150;

  private static final int HEAP_SHARE = 8;

  private final int keysMax =
      (int) Math.min(Rows.SORTED_MAX, Runtime.getRuntime().maxMemory() / HEAP_SHARE / KEY_BYTES);

  private final DocumentSource source;
  private final Query query;
  private final Plan plan;
  private final List<String> rejected;
  private final @Nullable PageToken after;
  private final Cursor cursor;

  private final Operation operation = Operation.current();

  /// The bytes reserved for the keys of a union.
  private long reserved;

  private long entriesRead;
  private long documentsRead;
  private long given;
  private @Nullable Row row;
  private byte @Nullable [] place;

  /// A stage that yields matching rows: sets `row` and `place`.
  private interface Cursor extends AutoCloseable {
    boolean next();

    @Override
    void close();
  }

  /// Plans and starts a query.
  ///
  /// @throws ProblemException `invalid_page_token`, `stale_page_token`
  PlannedRows(DocumentSource source, Query query) {
    this.source = source;
    this.query = query;
    String token = query.pageToken();
    this.after = token == null ? null : PageToken.parse(token, query);
    Planner planner = new Planner(source, query);
    Plan chosen = planner.plan();
    this.plan = after == null ? chosen : resumed(chosen, after);
    this.rejected = planner.rejected();
    this.cursor = isSortedInMemory() ? new Sorted() : inOrderOfPlan();
  }

  /// The plan with the order of the page token.
  private Plan resumed(Plan chosen, PageToken token) {
    return switch (token.mode()) {
      case KEY -> chosen instanceof Plan.IndexRanges ? new Plan.Scan(source.count()) : chosen;
      case SORT ->
          chosen instanceof Plan.IndexRanges ranges && ranges.sorted()
              ? new Plan.Scan(source.count())
              : chosen;
      case ENTRY -> {
        Plan.IndexRanges ranges = byIndex(chosen, token.index());
        if (ranges == null || !(ranges.sorted() || query.sort().isNone())) {
          throw PageToken.stale();
        }
        yield ranges;
      }
    };
  }

  private Plan.@Nullable IndexRanges byIndex(Plan chosen, int id) {
    if (chosen instanceof Plan.IndexRanges ranges && ranges.index().id() == id) {
      return ranges;
    }
    for (IndexDefinition index : source.indexes()) {
      if (index.id() == id) {
        return new Planner(source, query).by(index);
      }
    }
    return null;
  }

  private boolean isSortedInMemory() {
    return !query.sort().isNone() && !(plan instanceof Plan.IndexRanges ranges && ranges.sorted());
  }

  private Cursor inOrderOfPlan() {
    byte[] from = after == null || isSortedInMemory() ? null : after.behind();
    return switch (plan) {
      case Plan.Scan _ -> new Scanned(from);
      case Plan.Ids _, Plan.Union _ -> {
        NavigableSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
        if (addKeys(plan, keys)) {
          yield new Keyed(keys, from);
        }
        releaseKeys();
        yield new Scanned(from);
      }
      case Plan.IndexRanges ranges -> new Indexed(ranges, from);
    };
  }

  @Override
  public boolean next() {
    if (query.limit() > 0 && given >= query.limit()) {
      return false;
    }
    if (!cursor.next()) {
      return false;
    }
    given++;
    return true;
  }

  @Override
  public Row row() {
    Row current = row;
    if (current == null) {
      throw new IllegalStateException("next() has not been called");
    }
    return current;
  }

  @Override
  public byte[] place() {
    byte[] position = place;
    if (position == null) {
      throw new IllegalStateException("next() has not been called");
    }
    return position;
  }

  @Override
  public Order order() {
    PageToken.Mode mode =
        isSortedInMemory()
            ? PageToken.Mode.SORT
            : plan instanceof Plan.IndexRanges ? PageToken.Mode.ENTRY : PageToken.Mode.KEY;
    int index =
        mode == PageToken.Mode.ENTRY && plan instanceof Plan.IndexRanges ranges
            ? ranges.index().id()
            : 0;
    return new Order(
        mode.code(), index, index != 0 && plan instanceof Plan.IndexRanges ranges && ranges.down());
  }

  @Override
  public Explanation explain() {
    String index = plan instanceof Plan.IndexRanges ranges ? ranges.index().name() : "";
    return new Explanation(
        switch (plan) {
          case Plan.Scan _ -> "scan";
          case Plan.Ids _ -> "ids";
          case Plan.IndexRanges _ -> "index";
          case Plan.Union _ -> "union";
        },
        index,
        ranges(plan),
        query.filter().toString(),
        query.sort().isNone() ? "none" : isSortedInMemory() ? "in memory" : "by index",
        plan.estimate(),
        source.count(),
        rejected,
        new Explanation.Actual(entriesRead, documentsRead, given));
  }

  private static List<String> ranges(Plan plan) {
    return switch (plan) {
      case Plan.Scan _ -> List.of();
      case Plan.Ids ids -> ids.ids();
      case Plan.IndexRanges ranges -> ranges.ranges().stream().map(Plan.Range::text).toList();
      case Plan.Union union -> {
        List<String> all = new ArrayList<>();
        for (Plan part : union.parts()) {
          String index = part instanceof Plan.IndexRanges r ? r.index().name() + ": " : "";
          ranges(part).forEach(text -> all.add(index + text));
        }
        yield all;
      }
    };
  }

  @Override
  public void close() {
    cursor.close();
    releaseKeys();
  }

  private void releaseKeys() {
    operation.release(reserved);
    reserved = 0;
  }

  private boolean offer(byte[] key, byte[] packed, byte[] at) {
    documentsRead++;
    String id = source.idOf(key);
    if (!Matcher.matches(query.filter(), id, packed, source.names())) {
      return false;
    }
    row = new Row(key, id, packed);
    place = at;
    return true;
  }

  /// Collects the distinct document keys of a plan. Returns false if they do not fit in memory.
  private boolean addKeys(Plan of, NavigableSet<byte[]> keys) {
    return switch (of) {
      case Plan.Scan _ -> throw new IllegalStateException("a union cannot contain a full scan");
      case Plan.Ids ids -> ids.ids().stream().allMatch(id -> addKey(source.keyOf(id), keys));
      case Plan.Union union -> union.parts().stream().allMatch(part -> addKeys(part, keys));
      case Plan.IndexRanges ranges ->
          ranges.ranges().stream()
              .allMatch(range -> isEmpty(range) || addKeys(ranges.index(), range, keys));
    };
  }

  private boolean addKeys(IndexDefinition index, Plan.Range range, NavigableSet<byte[]> keys) {
    try (RecordCursor entries = source.entries(index, range.from(), range.to(), false)) {
      while (entries.next()) {
        entriesRead++;
        if (!addKey(IndexEntry.documentKey(entries.key(), index.fields()), keys)) {
          return false;
        }
      }
    }
    return true;
  }

  private boolean addKey(byte[] key, NavigableSet<byte[]> keys) {
    Operation.progress(Operation.STEP);
    if (!keys.add(key)) {
      return true;
    }
    if (keys.size() > keysMax || !operation.tryReserve(KEY_BYTES + key.length)) {
      return false;
    }
    reserved += KEY_BYTES + key.length;
    return true;
  }

  private static boolean isEmpty(Plan.Range range) {
    return Arrays.compareUnsigned(range.from(), range.to()) >= 0;
  }

  /// A full scan, in key order.
  private final class Scanned implements Cursor {
    private final RecordCursor documents;

    Scanned(byte @Nullable [] from) {
      this.documents = source.documents(from);
    }

    @Override
    public boolean next() {
      while (documents.next()) {
        byte[] key = documents.key();
        if (offer(key, documents.value(), key)) {
          return true;
        }
      }
      return false;
    }

    @Override
    public void close() {
      documents.close();
    }
  }

  /// Look-ups by document key, in key order.
  private final class Keyed implements Cursor {
    private final Iterator<byte[]> keys;

    Keyed(NavigableSet<byte[]> all, byte @Nullable [] from) {
      this.keys = (from == null ? all : all.tailSet(from, false)).iterator();
    }

    @Override
    public boolean next() {
      while (keys.hasNext()) {
        byte[] key = keys.next();
        byte[] packed = source.document(key);
        if (packed != null && offer(key, packed, key)) {
          return true;
        }
      }
      return false;
    }

    @Override
    public void close() {}
  }

  /// Range scans of an index, in its order.
  private final class Indexed implements Cursor {
    private final Plan.IndexRanges ranges;
    private final int fields;
    private final Iterator<Plan.Range> rest;
    private final byte @Nullable [] from;
    private @Nullable RecordCursor entries;

    Indexed(Plan.IndexRanges ranges, byte @Nullable [] from) {
      this.ranges = ranges;
      this.fields = ranges.index().fields();
      this.from = from;
      this.rest = (ranges.down() ? ranges.ranges().reversed() : ranges.ranges()).iterator();
    }

    @Override
    public boolean next() {
      while (true) {
        RecordCursor current = entries;
        if (current == null) {
          if (!rest.hasNext()) {
            return false;
          }
          entries = open(rest.next());
          continue;
        }
        while (current.next()) {
          Operation.progress(Operation.STEP);
          entriesRead++;
          byte[] entry = current.key();
          byte[] key = IndexEntry.documentKey(entry, fields);
          byte[] packed = source.document(key);
          if (packed != null
              && (!ranges.repeats() || isFirst(entry, packed))
              && offer(key, packed, entry)) {
            return true;
          }
        }
        current.close();
        entries = null;
      }
    }

    /// Continues with the next range if the rest of this one sorts after the current row.
    void skipLaterRows() {
      if (ranges.eachSorted()) {
        close();
        entries = null;
      }
    }

    private @Nullable RecordCursor open(Plan.Range range) {
      byte[] low = range.from();
      byte[] high = range.to();
      if (from != null && ranges.down() && Arrays.compareUnsigned(from, high) < 0) {
        high = from;
      }
      if (from != null && !ranges.down()) {
        byte[] behind = Arrays.copyOf(from, from.length + 1);
        low = Arrays.compareUnsigned(behind, low) > 0 ? behind : low;
      }
      return Arrays.compareUnsigned(low, high) >= 0
          ? null
          : source.entries(ranges.index(), low, high, ranges.down());
    }

    /// Deduplicates multikey entries: returns whether this is the document's first entry in the
    /// ranges.
    private boolean isFirst(byte[] entry, byte[] packed) {
      byte[] values = IndexEntry.values(entry, fields);
      List<byte[]> all = ranges.index().entriesOf(packed, source.names());
      for (byte[] other : ranges.down() ? all.reversed() : all) {
        if (isInRanges(other)) {
          return Arrays.equals(other, values);
        }
      }
      return false;
    }

    private boolean isInRanges(byte[] values) {
      for (Plan.Range range : ranges.ranges()) {
        if (Arrays.compareUnsigned(values, range.from()) >= 0
            && Arrays.compareUnsigned(values, range.to()) < 0) {
          return true;
        }
      }
      return false;
    }

    @Override
    public void close() {
      if (entries != null) {
        entries.close();
      }
    }
  }

  /// A sort of all rows, or of as many as the limit (top-k).
  private final class Sorted implements Cursor {
    private final SortedRows sorted = new SortedRows(query.limit());

    Sorted() {
      byte[] from = after == null ? null : after.behind();
      try (Cursor unsorted = inOrderOfPlan()) {
        while (unsorted.next()) {
          Row found = row();
          byte[] sortKey = query.sort().keyOf(found.id(), found.packed(), source.names());
          if (unsorted instanceof Indexed indexed && sorted.isBeyondLimit(sortKey)) {
            indexed.skipLaterRows();
            continue;
          }
          byte[] at = Arrays.copyOf(sortKey, sortKey.length + found.key().length);
          System.arraycopy(found.key(), 0, at, sortKey.length, found.key().length);
          if (from == null || Arrays.compareUnsigned(at, from) > 0) {
            sorted.add(at, found);
          }
        }
      } catch (RuntimeException e) {
        sorted.close();
        throw e;
      }
    }

    @Override
    public boolean next() {
      if (!sorted.next()) {
        return false;
      }
      row = sorted.row();
      place = sorted.place();
      return true;
    }

    @Override
    public void close() {
      sorted.close();
    }
  }
}
