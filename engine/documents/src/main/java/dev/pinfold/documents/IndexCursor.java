package dev.pinfold.documents;

import dev.pinfold.base.Operation;
import dev.pinfold.documents.index.IndexEntry;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.storage.RecordCursor;

/// Cursor over the entries of an index, see [IndexScan].
///
/// Used by one thread; holds native memory until closed.
public final class IndexCursor implements AutoCloseable {

  private static final byte[] NONE = {};

  private final IndexDefinition index;
  private final RecordCursor entries;
  private byte[] entry = NONE;
  private boolean closed;

  IndexCursor(RecordCursor entries, IndexDefinition index) {
    this.index = index;
    this.entries = entries;
  }

  /// Moves to the next entry; the first call moves to the first.
  public boolean next() {
    if (closed) {
      throw new IllegalStateException("the cursor is closed");
    }
    Operation.progress(16 * Operation.STEP);
    // The storage cursor must not be read behind its end.
    boolean more = entries.next();
    entry = more ? entries.key() : NONE;
    return more;
  }

  private byte[] entry() {
    if (entry.length == 0) {
      throw new IllegalStateException("the cursor is not positioned on an entry");
    }
    return entry;
  }

  /// The id of the entry's document.
  public String id() {
    return IndexEntry.documentId(entry(), index.fields());
  }

  /// A value of the entry: a `String`, a `Long`, a `BigDecimal` for other numbers, a `Boolean`, or
  /// an [OrderedKey.Special]. Strings of more than 512 bytes, objects and arrays are not complete
  /// in an entry: they are `SHORTENED`.
  ///
  /// @param i from 0; a path that ends in `.*` has two, the member's name and its value
  public Object value(int i) {
    if (i < 0 || i >= index.fields()) {
      throw new IndexOutOfBoundsException("index " + index.name() + " has no value " + i);
    }
    return IndexEntry.value(entry(), i);
  }

  /// Returns the entry's position, which consists of its values and the document's id. A later scan
  /// of this index can resume after it with [IndexScan#behind].
  public byte[] position() {
    return IndexEntry.position(entry());
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      entries.close();
    }
  }
}
