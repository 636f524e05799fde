package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.documents.value.ValueReader;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A buffer of document states in a logical archive. A later record of a document replaces earlier
/// ones. Each is: collection number (4 bytes), id (length and UTF-8), document (length and the
/// portable encoding; length -1 if it does not exist).
///
/// Not thread-safe.
final class DocumentRecords {

  /// Receives records.
  interface Visitor {
    /// Receives a document, or null if it does not exist.
    void accept(int collection, String id, byte @Nullable [] document);
  }

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

  void add(int collection, String id, @Nullable ValueReader document) {
    byte[] name = id.getBytes(UTF_8);
    byte[] portable = document == null ? new byte[0] : document.portable();
    bytes.writeBytes(
        ByteBuffer.allocate(3 * Integer.BYTES + name.length)
            .putInt(collection)
            .putInt(name.length)
            .put(name)
            .putInt(document == null ? -1 : portable.length)
            .array());
    bytes.writeBytes(portable);
  }

  int size() {
    return bytes.size();
  }

  /// Returns the records and empties the buffer.
  byte[] take() {
    byte[] all = bytes.toByteArray();
    bytes.reset();
    return all;
  }

  /// Reads records until the end of a stream.
  static void read(InputStream stream, Visitor each) throws IOException {
    PushbackInputStream peeking = new PushbackInputStream(stream);
    DataInputStream in = new DataInputStream(peeking);
    for (int first = peeking.read(); first >= 0; first = peeking.read()) {
      peeking.unread(first);
      int collection = in.readInt();
      String id = new String(LogicalEntry.bytes(in, in.readInt()), UTF_8);
      int length = in.readInt();
      each.accept(collection, id, length < 0 ? null : LogicalEntry.bytes(in, length));
    }
  }
}
