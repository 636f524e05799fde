package dev.pinfold.http.transport;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The byte-level view of one request and its response, which a server implements for `Exchange`.
/// Only one thread may write at a time. Once the client has disconnected, calls throw a
/// [dev.pinfold.base.ProblemException] with the code [#CLIENT_GONE].
public interface Transport {

  /// The problem code for a client that has disconnected or stopped reading.
  String CLIENT_GONE = "client_gone";

  /// Returns the exception that ends a handler without logging.
  static ProblemException gone() {
    return new ProblemException(
        Problem.of(Problem.Kind.CANCELLED, CLIENT_GONE, "The client disconnected."));
  }

  /// The method in upper case, as it was sent.
  String method();

  /// Returns the path as sent, without decoding.
  String rawPath();

  /// Returns the query string as sent, without decoding.
  @Nullable String rawQuery();

  /// The first value of a header.
  default @Nullable String header(String name) {
    List<String> values = headers(name);
    return values.isEmpty() ? null : values.getFirst();
  }

  /// All values of a header, one for each line.
  default List<String> headers(String name) {
    return requestHeaders().stream()
        .filter(header -> header.name().equalsIgnoreCase(name))
        .map(Header::value)
        .toList();
  }

  /// All headers in the order in which they were sent.
  List<Header> requestHeaders();

  /// Returns the ID under which a cluster member may retry this request, or null.
  default @Nullable String operationId() {
    return null;
  }

  /// Returns the client's address and port.
  String remoteAddress();

  /// Returns the size limit for `Exchange.bytes`.
  int bodyBytesMax();

  /// How long a whole body, or one line of a body read by lines, may take to arrive.
  Duration readTimeout();

  /// Returns the declared content length, or -1.
  long contentLength();

  /// Returns the next body bytes, or null at the end. The caller owns the buffer.
  ///
  /// @param deadlineNanos a [System#nanoTime] value, after which the read fails with status 408
  /// @throws FailureException 400 if the body is not valid HTTP
  @Nullable ByteBuffer read(long deadlineNanos);

  /// Sets a response header. The response must not have started.
  void setHeader(String name, String value);

  /// Adds a response header. The response must not have started.
  void addHeader(String name, String value);

  /// Sends a complete response. With `null` it has no body or content type.
  void answer(int status, byte @Nullable [] body);

  /// Starts a streamed response. Without a content length, it ends with one trailer.
  void begin(int status, @Nullable String trailerName);

  /// Sends a chunk of a started response. Returns once the bytes are written.
  void write(byte[] bytes, int offset, int length);

  /// Sends the last chunk and the trailer. If the client does not support trailers and the value is
  /// not empty, aborts the connection so that the response looks incomplete.
  void end(byte[] bytes, int offset, int length, String trailerValue);

  /// Checks without blocking whether the client has closed the connection. A close may go unnoticed
  /// until the request body is fully read. Any thread may call this until the handler returns.
  boolean clientGone();

  /// Returns whether any part of the response may have been sent.
  boolean begun();

  /// Returns whether the complete response was sent.
  boolean ended();

  /// Aborts the connection.
  void abort();

  /// Returns the number of body bytes sent.
  long bytesSent();
}
