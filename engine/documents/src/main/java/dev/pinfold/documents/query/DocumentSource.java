package dev.pinfold.documents.query;

import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The interface through which queries read a collection, in a snapshot or a transaction. A
/// *document key* identifies a document and defines the order of documents. Keys are opaque bytes,
/// and none is a prefix of another.
public interface DocumentSource {

  NodeNames names();

  /// Estimated number of documents.
  long count();

  /// The complete indexes.
  List<IndexDefinition> indexes();

  /// Returns whether any document ever had an array at `path` or above it.
  boolean mayHaveArrays(Path path);

  /// Returns whether any document may have `path`. If not, the path does not need to be read.
  default boolean mayHave(Path path) {
    return true;
  }

  /// Returns whether any document may have a value of `type` at `path`.
  default boolean mayHave(Path path, ValueType type) {
    return true;
  }

  /// Estimated number of values that `path` reaches in all documents. Array elements count instead
  /// of their array.
  long values(Path path);

  /// Estimated size of the entries from `from` to `to`, to be compared with other ranges of the
  /// index. Cheaper than reading a few of them.
  long size(IndexDefinition index, byte[] from, byte[] to);

  /// Scans the documents in key order, from the first one behind `after`. The cursor's key is the
  /// document key, its value the whole document.
  RecordCursor documents(byte @Nullable [] after);

  /// Scans likewise, from `fromSlot` (inclusive) to `toSlot` (exclusive), what is seldom read
  /// again. Queries do not ask for it, so a source without slots can do without.
  default RecordCursor documents(int fromSlot, int toSlot, byte @Nullable [] after) {
    throw new UnsupportedOperationException("this source does not support slot ranges");
  }

  /// Starts a query. Where the documents lie elsewhere, it goes to them.
  default Results query(Query query) {
    return new PlannedRows(this, query);
  }

  /// Scans the entries of an index from `from` (inclusive) to `to` (exclusive). The cursor's key is
  /// an entry's position: its values, `04`, and the document key.
  RecordCursor entries(IndexDefinition index, byte[] from, byte[] to, boolean down);

  /// The whole document, or null.
  byte @Nullable [] document(byte[] key);

  byte[] keyOf(String id);

  String idOf(byte[] key);

  /// The name of the only member that objects at a path have had, if that was always a string, as
  /// in `{"$date": "…"}`; else null. An index has such objects in their order.
  default @Nullable String wrapper(Path path) {
    return null;
  }
}
