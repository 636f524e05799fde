package dev.pinfold.documents;

import dev.pinfold.documents.index.IndexEntry;
import dev.pinfold.documents.query.DocumentSource;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.SchemaSource;
import dev.pinfold.documents.schema.Schema;
import dev.pinfold.documents.storage.DocumentLayout;
import dev.pinfold.documents.storage.Keys;
import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.storage.Records;
import dev.pinfold.documents.storage.Store;
import dev.pinfold.documents.storage.Table;
import dev.pinfold.documents.transaction.CollectionState;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.value.NodeNames;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Gives queries access to a collection in a snapshot or a transaction. A document key here is the
/// key of the document's first record without the collection prefix.
final class CollectionSource extends SchemaSource {

  /// Scans index entries.
  interface Entries {
    RecordCursor scan(byte[] from, byte[] to, boolean down);
  }

  private final Engine engine;
  private final CollectionState collection;
  private final Records records;
  private final Entries entries;
  private final List<IndexDefinition> indexes;

  private final byte[] start;

  /// @param uncounted whether there may be values that the schema has not counted yet
  CollectionSource(
      Engine engine,
      CollectionState collection,
      Records records,
      Entries entries,
      List<IndexDefinition> indexes,
      boolean uncounted) {
    super(uncounted);
    this.engine = engine;
    this.collection = collection;
    this.records = records;
    this.entries = entries;
    this.indexes =
        indexes.stream().allMatch(this::isForQueries)
            ? indexes
            : indexes.stream().filter(this::isForQueries).toList();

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
  protected Schema schema() {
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

  @Override
  public RecordCursor documents(int fromSlot, int toSlot, byte @Nullable [] after) {
    byte[] from = Keys.slotStart(collection.id(), fromSlot);
    byte[] to = Keys.slotStart(collection.id(), toSlot);
    if (after != null) {
      byte[] behind = Keys.afterDocument(full(after));
      from = Arrays.compareUnsigned(behind, from) > 0 ? behind : from;
    }
    from = Arrays.compareUnsigned(from, to) < 0 ? from : to;
    return new Whole(
        records instanceof Store.View view ? view.scanUncached(from, to) : records.scan(from, to));
  }

  @Override
  public RecordCursor entries(IndexDefinition index, byte[] from, byte[] to, boolean down) {
    return new Positions(
        entries.scan(IndexEntry.key(index.id(), from), IndexEntry.key(index.id(), to), down),
        index.id());
  }

  /// Returns this source restricted to a range of slots.
  DocumentSource within(int fromSlot, int toSlot) {
    return new SlotSource(this, collection.schema(), fromSlot, toSlot);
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
