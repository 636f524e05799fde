package dev.pinfold.content.http;

import dev.pinfold.content.http.Request.Header;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An HTTP response, and the stream of its body. It must be closed. Not thread-safe.
public final class Response extends InputStream {

  private static final int LINE_BYTES_MAX = 64 << 10;
  private static final int HEADERS_MAX = 200;

  /// The first byte of a TLS alert record, which a TLS listener sends in response to plain text.
  private static final int TLS_ALERT = 0x15;

  /// Thrown when a plain-text request reaches a TLS listener.
  public static final class TlsRequiredException extends IOException {
    private static final long serialVersionUID = 1L;

    TlsRequiredException() {
      super("the server requires TLS; start its address with https://");
    }
  }

  /// Thrown at the end of a body whose `X-Stream-Error` trailer is set. Kubo and IPFS Cluster use
  /// it to report a failure after the response has started.
  public static final class StreamErrorException extends IOException {
    private static final long serialVersionUID = 1L;

    StreamErrorException(String message) {
      super(message);
    }
  }

  private final InputStream in;
  private final int status;
  private final List<Header> headers;
  private final boolean chunked;
  private final boolean untilClose;
  private final boolean keepAlive;
  private @Nullable Consumer<Boolean> release;

  /// The unread bytes of the body or of the current chunk.
  private long left;

  private boolean inChunk;
  private boolean lastChunkRead;

  /// Reads the status line and the headers.
  ///
  /// @param release called on close, with whether the connection can carry another request
  Response(InputStream in, String method, Consumer<Boolean> release) throws IOException {
    this.in = in;
    this.release = release;
    String line;
    int code;
    List<Header> fields;
    do {
      line = statusLine();
      code = (int) number(line.substring(9, 12), 10);
      fields = readHeaders();
    } while (code / 100 == 1);
    this.status = code;
    this.headers = fields;
    boolean empty = method.equals("HEAD") || code == 204 || code == 304 || method.equals("CONNECT");
    String length = empty ? "0" : header("Content-Length");
    this.chunked = !empty && "chunked".equalsIgnoreCase(header("Transfer-Encoding"));
    this.untilClose = !chunked && length == null;
    this.left = chunked ? 0 : length == null ? Long.MAX_VALUE : number(length, 10);
    this.keepAlive = line.startsWith("HTTP/1.1") && !"close".equalsIgnoreCase(header("Connection"));
  }

  /// Creates a response that has not passed through a connection.
  public Response(int status, List<Header> headers, InputStream body, long length) {
    this.in = body;
    this.release = _ -> {};
    this.status = status;
    this.headers = List.copyOf(headers);
    this.chunked = false;
    this.untilClose = false;
    this.left = length;
    this.keepAlive = false;
  }

  private String statusLine() throws IOException {
    in.mark(1);
    if (in.read() == TLS_ALERT) {
      throw new TlsRequiredException();
    }
    in.reset();
    String line = line();
    if (!line.startsWith("HTTP/1.") || line.length() < 12) {
      throw new ProtocolException("the response is not HTTP/1.1");
    }
    return line;
  }

  public int status() {
    return status;
  }

  /// Returns the headers in the order in which they were sent.
  public List<Header> headers() {
    return headers;
  }

  /// Returns the first value of a header, or null.
  public @Nullable String header(String name) {
    return find(headers, name);
  }

  private static @Nullable String find(List<Header> fields, String name) {
    for (Header field : fields) {
      if (field.name().equalsIgnoreCase(name)) {
        return field.value();
      }
    }
    return null;
  }

  /// Returns the server's time to the second, or null without a valid `Date` header.
  public @Nullable Instant date() {
    String header = header("Date");
    try {
      return header == null
          ? null
          : DateTimeFormatter.RFC_1123_DATE_TIME.parse(header, Instant::from);
    } catch (DateTimeParseException _) {
      return null;
    }
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public int read(byte[] bytes, int from, int length) throws IOException {
    if (release == null) {
      throw new IOException("the response is closed");
    }
    if (length == 0) {
      return 0;
    }
    if (left == 0 && chunked && !lastChunkRead) {
      nextChunk();
    }
    int count = left == 0 ? -1 : in.read(bytes, from, (int) Math.min(length, left));
    if (count < 0 && left > 0 && !untilClose) {
      throw truncated();
    }
    left -= Math.max(count, 0);
    return count;
  }

  private void nextChunk() throws IOException {
    if (inChunk && !line().isEmpty()) {
      throw new ProtocolException("a response chunk is longer than its declared size");
    }
    inChunk = true;
    String line = line();
    int extension = line.indexOf(';');
    left = number(extension < 0 ? line : line.substring(0, extension).strip(), 16);
    if (left == 0) {
      String error = find(readHeaders(), "X-Stream-Error");
      lastChunkRead = true;
      if (error != null && !error.isEmpty()) {
        byte[] utf8 = error.getBytes(StandardCharsets.ISO_8859_1);
        throw new StreamErrorException(new String(utf8, StandardCharsets.UTF_8));
      }
    }
  }

  private List<Header> readHeaders() throws IOException {
    List<Header> fields = new ArrayList<>();
    for (String line = line(); !line.isEmpty(); line = line()) {
      int colon = line.indexOf(':');
      if (colon < 0 || fields.size() == HEADERS_MAX) {
        throw new ProtocolException("the response headers are malformed");
      }
      fields.add(new Header(line.substring(0, colon), line.substring(colon + 1).trim()));
    }
    return fields;
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw truncated();
      }
      if (line.length() == LINE_BYTES_MAX) {
        throw new ProtocolException("a response header is too long");
      }
      line.append((char) next);
    }
    return line.toString().trim();
  }

  private static long number(String text, int radix) throws IOException {
    try {
      long number = Long.parseLong(text, radix);
      if (number >= 0) {
        return number;
      }
    } catch (NumberFormatException e) {
      throw (IOException) invalidNumber().initCause(e);
    }
    throw invalidNumber();
  }

  private static IOException invalidNumber() {
    return new ProtocolException("the response has an invalid status or length");
  }

  private static IOException truncated() {
    return new EOFException("the server closed the connection before the response was complete");
  }

  /// Releases the connection. If the body has not been read to its end, this aborts the transfer in
  /// both directions.
  @Override
  public void close() {
    Consumer<Boolean> once = release;
    release = null;
    if (once != null) {
      once.accept(keepAlive && left == 0 && (!chunked || lastChunkRead));
    }
  }
}
