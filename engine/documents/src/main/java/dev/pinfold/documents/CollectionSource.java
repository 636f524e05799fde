package dev.pinfold.documents;

import dev.pinfold.documents.index.IndexEntry;
import dev.pinfold.documents.query.DocumentSource;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.schema.Schema;
import dev.pinfold.documents.schema.SchemaNode;
import dev.pinfold.documents.storage.DocumentLayout;
import dev.pinfold.documents.storage.Keys;
import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.storage.Records;
import dev.pinfold.documents.storage.Store;
import dev.pinfold.documents.storage.Table;
import dev.pinfold.documents.transaction.CollectionState;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueType;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A collection as queries read it, from a snapshot or from a transaction. A document key here is
/// the key of the document's first record without the collection.
final class CollectionSource implements DocumentSource {

  /// Scans index entries.
  interface Entries {
    RecordCursor scan(byte[] from, byte[] to, boolean down);
  }

  private final Engine engine;
  private final CollectionState collection;
  private final Records records;
  private final Entries entries;
  private final List<IndexDefinition> indexes;
  private final boolean uncounted;
  private final byte[] start;

  /// @param uncounted whether there may be values that the schema has not counted yet
  CollectionSource(
      Engine engine,
      CollectionState collection,
      Records records,
      Entries entries,
      List<IndexDefinition> indexes,
      boolean uncounted) {
    this.engine = engine;
    this.collection = collection;
    this.records = records;
    this.entries = entries;
    this.indexes =
        indexes.stream().allMatch(this::isForQueries)
            ? indexes
            : indexes.stream().filter(this::isForQueries).toList();
    this.uncounted = uncounted;
    this.start = Keys.collectionStart(collection.id());
  }

  private boolean isForQueries(IndexDefinition index) {
    return collection.rule(index).lifetime() == null;
  }

  @Override
  public NodeNames names() {
    return collection.schema();
  }

  @Override
  public long count() {
    return collection.count();
  }

  @Override
  public List<IndexDefinition> indexes() {
    return indexes;
  }

  @Override
  public boolean mayHaveArrays(Path path) {
    Schema schema = collection.schema();
    int node = NodeNames.ROOT;
    for (Path.Segment segment : path.segments()) {
      if (node == NodeNames.NONE) {
        return false;
      }
      if (schema.findElement(node) != NodeNames.NONE) {
        return true;
      }
      if (!(segment instanceof Path.Name(String name))) {
        return true;
      }
      int child = schema.findField(node, name);
      node = child != NodeNames.NONE ? child : schema.findEntry(node);
    }
    return node != NodeNames.NONE && schema.findElement(node) != NodeNames.NONE;
  }

  @Override
  public boolean mayHave(Path path) {
    return mayHave(NodeNames.ROOT, path.segments(), _ -> true);
  }

  @Override
  public boolean mayHave(Path path, ValueType type) {
    // A transaction's own values are counted when it commits.
    return mayHave(
        NodeNames.ROOT,
        path.segments(),
        node -> uncounted || collection.schema().node(node).hasSeen(type));
  }

  private boolean mayHave(int node, List<Path.Segment> segments, IntPredicate last) {
    if (node == NodeNames.NONE) {
      return false;
    }
    if (segments.isEmpty()) {
      return last.test(node);
    }
    if (!(segments.getFirst() instanceof Path.Name(String name))) {
      return true;
    }
    List<Path.Segment> rest = segments.subList(1, segments.size());
    int element = collection.schema().findElement(node);
    return mayHave(member(node, name), rest, last)
        || (element != NodeNames.NONE
            && (mayHave(member(element, name), rest, last)
                || (Character.isDigit(name.isEmpty() ? ' ' : name.charAt(0))
                    && mayHave(element, rest, last))));
  }

  @Override
  public @Nullable String wrapper(Path path) {
    if (uncounted || mayHaveArrays(path)) {
      return null;
    }
    int node = NodeNames.ROOT;
    for (Path.Segment segment : path.segments()) {
      node = segment instanceof Path.Name(String name) ? member(node, name) : NodeNames.NONE;
      if (node == NodeNames.NONE) {
        return null;
      }
    }
    SchemaNode object = collection.schema().node(node);
    if (object.entry() != null || object.fieldCount() != 1) {
      return null;
    }
    SchemaNode only = object.fields().getFirst();
    return Stream.of(ValueType.values())
            .allMatch(type -> type == ValueType.STRING || !only.hasSeen(type))
        ? only.name()
        : null;
  }

  private int member(int node, String name) {
    int child = collection.schema().findField(node, name);
    return child != NodeNames.NONE ? child : collection.schema().findEntry(node);
  }

  @Override
  public long values(Path path) {
    return values(collection.schema().root(), path.segments(), 0);
  }

  private long values(@Nullable SchemaNode node, List<Path.Segment> segments, int i) {
    if (node == null) {
      return 0;
    }
    SchemaNode element = node.element();
    if (i == segments.size()) {
      return element == null
          ? node.count()
          : node.count() - node.count(ValueType.ARRAY) + element.count();
    }
    return switch (segments.get(i)) {
      case Path.Name(String name) -> {
        int child = collection.schema().findField(node.id(), name);
        yield values(element, segments, i)
            + values(
                child == NodeNames.NONE ? node.entry() : collection.schema().node(child),
                segments,
                i + 1);
      }
      case Path.AnyMember _ -> {
        long all = values(element, segments, i) + values(node.entry(), segments, i + 1);
        for (SchemaNode field : node.fields()) {
          all += values(field, segments, i + 1);
        }
        yield all;
      }
      case Path.AnyElement _, Path.Position _, Path.ElementId _ -> values(element, segments, i + 1);
    };
  }

  @Override
  public long size(IndexDefinition index, byte[] from, byte[] to) {
    return engine
        .store()
        .sizeBetween(
            Table.INDEXES, IndexEntry.key(index.id(), from), IndexEntry.key(index.id(), to));
  }

  private byte[] full(byte[] key) {
    byte[] full = Arrays.copyOf(start, start.length + key.length);
    System.arraycopy(key, 0, full, start.length, key.length);
    return full;
  }

  private static byte[] withoutCollection(byte[] key) {
    return Arrays.copyOfRange(key, 4, key.length);
  }

  @Override
  public RecordCursor documents(byte @Nullable [] after) {
    byte[] from = after == null ? start : Keys.afterDocument(full(after));
    return new Whole(records.scan(from, Keys.after(start)));
  }

  /// Scans the documents behind `after` in the slots from `fromSlot` (inclusive) to `toSlot`
  /// (exclusive).
  RecordCursor documents(Store.View view, int fromSlot, int toSlot, byte @Nullable [] after) {
    byte[] from = Keys.slotStart(collection.id(), fromSlot);
    byte[] to = Keys.slotStart(collection.id(), toSlot);
    if (after != null) {
      byte[] behind = Keys.afterDocument(full(after));
      from = Arrays.compareUnsigned(behind, from) > 0 ? behind : from;
    }
    return new Whole(view.scanUncached(Arrays.compareUnsigned(from, to) < 0 ? from : to, to));
  }

  @Override
  public RecordCursor entries(IndexDefinition index, byte[] from, byte[] to, boolean down) {
    return new Positions(
        entries.scan(IndexEntry.key(index.id(), from), IndexEntry.key(index.id(), to), down),
        index.id());
  }

  @Override
  public byte @Nullable [] document(byte[] key) {
    return DocumentLayout.read(records, full(key));
  }

  @Override
  public byte[] keyOf(String id) {
    return withoutCollection(engine.documentKey(collection, id));
  }

  @Override
  public String idOf(byte[] key) {
    return Keys.id(full(key));
  }

  /// Assembles documents from their records.
  private final class Whole implements RecordCursor {
    private final RecordCursor all;
    private byte[] key = {};
    private byte[] value = {};

    Whole(RecordCursor all) {
      this.all = all;
    }

    @Override
    public boolean next() {
      if (!all.next()) {
        return false;
      }
      byte[] first = all.key();
      key = withoutCollection(first);
      value = all.value();
      if (DocumentLayout.isSpread(value)) {
        value = DocumentLayout.whole(records, first, value);
        all.seek(Keys.afterDocument(first));
      }
      return true;
    }

    @Override
    public byte[] key() {
      return key;
    }

    @Override
    public byte[] value() {
      return value;
    }

    @Override
    public void seek(byte[] wanted) {
      all.seek(full(wanted));
    }

    @Override
    public void close() {
      all.close();
    }
  }

  /// Positions of index entries.
  private record Positions(RecordCursor all, int index) implements RecordCursor {
    @Override
    public boolean next() {
      return all.next();
    }

    @Override
    public byte[] key() {
      return IndexEntry.position(all.key());
    }

    @Override
    public byte[] value() {
      return all.value();
    }

    @Override
    public void seek(byte[] wanted) {
      all.seek(IndexEntry.key(index, wanted));
    }

    @Override
    public void close() {
      all.close();
    }
  }
}
