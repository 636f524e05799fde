package dev.pinfold.node.relay;

import dev.pinfold.replication.link.Wire;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A wire frame of a forwarded request. A link can be reused after a complete response to a request
/// whose body fit in the first frame.
///
/// ```
/// kind:1 length:4 JSON content
/// ```
record Frame(byte[] bytes) {

  // Sent to the leader. The letters are part of the wire format.

  /// A [Request], and its body if that is short.
  static final byte REQUEST = 'Q';

  /// The end of the body.
  static final byte BODY_END = 'Z';

  /// A batch of gateway counts, on a link of its own. The response is an empty [#END] once the
  /// batch is applied, or [#UNTOUCHED].
  static final byte EGRESS = 'M';

  /// A gateway's report of a damaged replica, with the same link and responses as [#EGRESS].
  static final byte DAMAGE = 'R';

  /// The name of an upload's file, which the leader sends to another member on a link of its own.
  /// The response is [#DATA] frames and an empty [#END], or [#UNTOUCHED] if the file is absent.
  static final byte UPLOAD_PART = 'P';

  // In both directions.

  /// A [dev.pinfold.http.error.Failure]: the body cannot be read or the request is rejected.
  static final byte FAILED = 'F';

  /// A chunk of the request or response body.
  static final byte DATA = 'D';

  // Sent by the leader.

  static final byte UNTOUCHED = 'U';
  static final byte SEND_BODY = 'S';

  /// A [Head] and the complete response body.
  static final byte ANSWER = 'A';

  /// A [Head], followed by data frames.
  static final byte BEGIN = 'B';

  /// The last chunk, with the trailer value.
  static final byte END = 'E';

  /// Kept small because a few frames are buffered for each slow client.
  static final int CONTENT_MAX = 16 << 10;

  private static final int HEAD = 1 + Integer.BYTES;
  private static final byte[] NOTHING = {};

  /// The head of a request.
  /// @param term the only term in which it may run, because a stalled leader may read it much later
  /// @param open whether the receiving API needs no authentication
  /// @param headers alternating names and values
  /// @param whole whether the frame contains the complete body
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

  /// The head of a response.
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
