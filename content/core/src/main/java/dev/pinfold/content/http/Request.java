package dev.pinfold.content.http;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An HTTP request.
///
/// @param target the encoded path and query, relative to the endpoint's base URL
/// @param headers all headers except `Host`, `Content-Length` and `Transfer-Encoding`
/// @param content a small body, which may be empty
/// @param stream a body of any size that replaces `content`; it is sent while the response is read
/// @param streamLength the length of `stream`, or -1 if it is not known
/// @param idempotent whether the request is sent once more if the connection fails before a
/// response
public record Request(
    String method,
    String target,
    List<Header> headers,
    byte[] content,
    @Nullable InputStream stream,
    long streamLength,
    boolean idempotent) {

  /// An HTTP header. Its characters stand for bytes, as in Latin-1.
  public record Header(String name, String value) {}

  /// Creates a request without headers or body, which is not retried.
  public Request(String method, String target) {
    this(method, target, List.of(), new byte[0], null, -1, false);
  }

  /// Returns a copy with one more header, or this request if the value is null.
  public Request with(String name, @Nullable String value) {
    return value == null ? this : with(List.of(new Header(name, value)));
  }

  public Request with(List<Header> more) {
    List<Header> all = new ArrayList<>(headers);
    all.addAll(more);
    return new Request(method, target, all, content, stream, streamLength, idempotent);
  }

  public Request body(String text) {
    return new Request(
        method, target, headers, text.getBytes(StandardCharsets.UTF_8), null, -1, idempotent);
  }

  /// Returns a copy with a streamed body, whose length is -1 if it is not known.
  public Request body(InputStream body, long length) {
    return new Request(method, target, headers, new byte[0], body, length, false);
  }

  public Request retried(boolean retry) {
    return new Request(
        method, target, headers, content, stream, streamLength, retry && stream == null);
  }

  /// Encodes the request line and the headers.
  ///
  /// @throws IllegalArgumentException if a part contains a line break
  byte[] head(String prefix, String host) {
    List<String> lines = new ArrayList<>();
    lines.add(method + " " + prefix + target + " HTTP/1.1");
    lines.add("Host: " + host);
    if (stream != null) {
      lines.add(
          streamLength < 0 ? "Transfer-Encoding: chunked" : "Content-Length: " + streamLength);
    } else if (content.length > 0 || method.startsWith("P")) {
      lines.add("Content-Length: " + content.length);
    }
    boolean namesAgent = false;
    for (Header header : headers) {
      lines.add(header.name() + ": " + header.value());
      namesAgent |= header.name().equalsIgnoreCase("User-Agent");
    }
    if (!namesAgent) {
      lines.add("User-Agent: pinfold");
    }
    for (String line : lines) {
      if (line.indexOf('\r') >= 0 || line.indexOf('\n') >= 0) {
        throw new IllegalArgumentException("a request header contains a line break");
      }
    }
    return (String.join("\r\n", lines) + "\r\n\r\n").getBytes(StandardCharsets.ISO_8859_1);
  }
}
