package dev.pinfold.documents;

import dev.pinfold.documents.index.IndexEntry;
import dev.pinfold.documents.query.DocumentSource;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.SchemaSource;
import dev.pinfold.documents.schema.Schema;
import dev.pinfold.documents.storage.Keys;
import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Restricts a document source to a range of slots. During a transfer, a shard also stores
/// documents outside its own range.
final class SlotSource extends SchemaSource {
  private final DocumentSource all;
  private final Schema schema;
  private final int from;
  private final int to;

  SlotSource(DocumentSource all, Schema schema, int from, int to) {
    super(false);
    this.all = all;
    this.schema = schema;
    this.from = from;
    this.to = to;
  }

  private boolean has(byte[] key) {
    int slot = Keys.slotAt(key, 0);
    return slot >= from && slot < to;
  }

  @Override
  protected Schema schema() {
    return schema;
  }

  @Override
  public boolean mayHave(Path path, ValueType type) {
    return all.mayHave(path, type);
  }

  @Override
  public @Nullable String wrapper(Path path) {
    return all.wrapper(path);
  }

  @Override
  public NodeNames names() {
    return schema;
  }

  @Override
  public long count() {
    return all.count();
  }

  @Override
  public List<IndexDefinition> indexes() {
    return all.indexes();
  }

  @Override
  public long size(IndexDefinition index, byte[] low, byte[] high) {
    return all.size(index, low, high);
  }

  @Override
  public RecordCursor documents(byte @Nullable [] after) {
    return all.documents(from, to, after);
  }

  @Override
  public RecordCursor documents(int fromSlot, int toSlot, byte @Nullable [] after) {
    return all.documents(Math.max(from, fromSlot), Math.min(to, toSlot), after);
  }

  @Override
  public RecordCursor entries(IndexDefinition index, byte[] low, byte[] high, boolean down) {
    RecordCursor entries = all.entries(index, low, high, down);
    return new RecordCursor() {
      @Override
      public boolean next() {
        while (entries.next()) {
          if (has(IndexEntry.documentKey(entries.key(), index.fields()))) {
            return true;
          }
        }
        return false;
      }

      @Override
      public byte[] key() {
        return entries.key();
      }

      @Override
      public byte[] value() {
        return entries.value();
      }

      @Override
      public void seek(byte[] key) {
        entries.seek(key);
      }

      @Override
      public void close() {
        entries.close();
      }
    };
  }

  @Override
  public byte @Nullable [] document(byte[] key) {
    return has(key) ? all.document(key) : null;
  }

  @Override
  public byte[] keyOf(String id) {
    return all.keyOf(id);
  }

  @Override
  public String idOf(byte[] key) {
    return all.idOf(key);
  }
}
