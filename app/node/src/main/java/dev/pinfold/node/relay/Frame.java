package dev.pinfold.node.relay;

import dev.pinfold.replication.link.Wire;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A frame of a request that is forwarded. After a whole answer to a request whose body came with
/// it, the link may carry the next.
///
/// ```
/// kind:1 length:4 JSON content
/// ```
record Frame(byte[] bytes) {

  // To the leader. The letters are on the wire.

  /// A [Request], and its body if that is short.
  static final byte REQUEST = 'Q';

  /// The end of the body.
  static final byte BODY_END = 'Z';

  // In both directions.

  /// The body cannot be read, or the request not be taken: a [dev.pinfold.http.Failure].
  static final byte FAILED = 'F';

  /// A part of the body, or of the answer.
  static final byte DATA = 'D';

  // From it.

  static final byte UNTOUCHED = 'U';
  static final byte SEND_BODY = 'S';

  /// A [Head], and all of the answer.
  static final byte ANSWER = 'A';

  /// A [Head]; parts follow.
  static final byte BEGIN = 'B';

  /// The end of the parts, with the value of the trailer.
  static final byte END = 'E';

  /// A few frames wait in memory for each client that reads slowly.
  static final int CONTENT_MAX = 16 << 10;

  private static final int HEAD = 1 + Integer.BYTES;
  private static final byte[] NOTHING = {};

  /// The head of a request.
  ///
  /// @param term in which alone it may be done: a leader that stood still finds it much later
  /// @param open whether the API that took it asks for no credentials
  /// @param headers names and values in turn
  /// @param whole whether all of its body is in the frame
  record Request(
      String api,
      long term,
      boolean open,
      @Nullable String operation,
      String method,
      String path,
      @Nullable String query,
      List<String> headers,
      String from,
      int bodyBytesMax,
      long readMillis,
      long length,
      boolean whole) {}

  /// The head of an answer.
  record Head(int status, Map<String, List<String>> headers, @Nullable String trailer) {}

  static byte[] of(byte kind, @Nullable Object json) {
    return of(kind, json, ByteBuffer.wrap(NOTHING));
  }

  static byte[] of(byte kind, @Nullable Object json, ByteBuffer content) {
    byte[] head = json == null ? NOTHING : Wire.encode(json);
    return ByteBuffer.allocate(HEAD + head.length + content.remaining())
        .put(kind)
        .putInt(head.length)
        .put(head)
        .put(content)
        .array();
  }

  byte kind() {
    return bytes[0];
  }

  <T> T json(Class<T> type) {
    return Wire.decode(Arrays.copyOfRange(bytes, HEAD, contentAt()), type);
  }

  byte[] content() {
    return Arrays.copyOfRange(bytes, contentAt(), bytes.length);
  }

  private int contentAt() {
    return HEAD + ByteBuffer.wrap(bytes).getInt(1);
  }
}
