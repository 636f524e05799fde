package dev.pinfold.documents;

import dev.pinfold.base.Operation;
import dev.pinfold.documents.query.DocumentSource;
import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.value.ValueReader;

/// Cursor over whole documents in key order, see [ReadView#scan].
///
/// Used by one thread; holds native memory until closed.
public final class DocumentCursor implements AutoCloseable {

  private final DocumentSource source;
  private final RecordCursor documents;
  private boolean at;
  private boolean closed;

  DocumentCursor(DocumentSource source, RecordCursor documents) {
    this.source = source;
    this.documents = documents;
  }

  /// Moves to the next document; the first call moves to the first.
  public boolean next() {
    if (closed) {
      throw new IllegalStateException("the cursor is closed");
    }
    Operation.progress(16 * Operation.STEP);
    at = documents.next();
    return at;
  }

  private void check() {
    if (!at || closed) {
      throw new IllegalStateException("the cursor is not positioned on a document");
    }
  }

  /// Returns the document's id. A later scan can resume after it.
  public String id() {
    check();
    return source.idOf(documents.key());
  }

  /// The document as JSON.
  public byte[] json() {
    return read().json();
  }

  /// The document as it is stored.
  public ValueReader read() {
    check();
    return new ValueReader(documents.value(), source.names());
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      documents.close();
    }
  }
}
