package dev.pinfold.documents.transaction;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.index.IndexEntry;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.storage.Table;
import dev.pinfold.documents.storage.WriteBuffer;
import dev.pinfold.documents.value.NodeNames;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Index entries that a transaction inserts and deletes. Not safe for use by several threads.
final class IndexWrites {

  private static final byte[] NOTHING = {};

  /// True for an insert, false for a delete.
  private final KeyMap<Boolean> entries = new KeyMap<>();

  private final UniqueValues unique;

  IndexWrites(UniqueValues unique) {
    this.unique = unique;
  }

  /// Maintains the entries of one document: those of both versions stay untouched.
  ///
  /// @param document the document's key
  /// @param before null if there was no document, or if its entries are inserted in any case
  /// @param after null if the document is deleted
  /// @throws ProblemException `duplicate_value`
  void update(
      List<IndexDefinition> indexes,
      CollectionState collection,
      byte[] document,
      byte @Nullable [] before,
      byte @Nullable [] after) {
    NodeNames names = collection.schema();
    for (IndexDefinition index : indexes) {
      IndexRule rule = collection.rule(index);
      List<byte[]> old =
          before == null ? List.of() : rule.entriesOf(index, document, before, names);
      List<byte[]> now = after == null ? List.of() : rule.entriesOf(index, document, after, names);
      int o = 0;
      int n = 0;
      while (o < old.size() || n < now.size()) {
        int order =
            o == old.size()
                ? 1
                : n == now.size() ? -1 : Arrays.compareUnsigned(old.get(o), now.get(n));
        if (order < 0) {
          entries.put(IndexEntry.key(index.id(), old.get(o++), document), Boolean.FALSE);
        } else if (order > 0) {
          byte[] values = now.get(n++);
          entries.put(IndexEntry.key(index.id(), values, document), Boolean.TRUE);
          if (rule.unique()) {
            unique.require(index, values, document, this);
          }
        } else {
          o++;
          n++;
        }
      }
    }
  }

  /// Inserts or deletes one entry, without checking that it is unique.
  void set(byte[] entry, boolean present) {
    entries.put(entry, present);
  }

  /// Overlays committed entries with these writes, as they are now.
  ///
  /// @param committed the entries from `from` to `to`
  /// @param down whether they are in descending order
  RecordCursor over(RecordCursor committed, byte[] from, byte[] to, boolean down) {
    if (entries.isEmpty()) {
      return committed;
    }
    TreeMap<byte[], byte @Nullable []> own = new TreeMap<>(Arrays::compareUnsigned);
    entries.between(from, to).forEach((key, put) -> own.put(key, put ? NOTHING : null));
    return new TransactionRecords.Merged(committed, own, down);
  }

  /// The most bytes that they take in a batch.
  long size() {
    long[] bytes = {0};
    entries.forEach((key, _) -> bytes[0] += Transaction.RECORD_OVERHEAD + key.length);
    return bytes[0];
  }

  void writeTo(WriteBuffer writes) {
    entries.forEach(
        (key, put) -> {
          if (put) {
            writes.put(Table.INDEXES, key, NOTHING);
          } else {
            writes.delete(Table.INDEXES, key);
          }
        });
  }
}
