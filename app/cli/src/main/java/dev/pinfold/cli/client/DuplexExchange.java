package dev.pinfold.cli.client;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// One HTTP/1.1 request on its own connection, which reads the response while it is still sending
/// the body.
///
/// `java.net.http` does not read the response until it has sent the whole body. If the response
/// grows with the body, client and server deadlock, and after a broken connection the progress is
/// unknown. It also takes longer to load than most commands run.
///
/// If reading the body fails, the part read so far is sent so that the server reports on it.
/// [#requireWholeBody] then throws the read failure.
///
/// Not thread-safe.
final class DuplexExchange implements AutoCloseable {

  private static final int CHUNK_BYTES = 32 << 10;
  private static final int LINE_BYTES_MAX = 8 << 10;
  private static final int HEADERS_MAX = 200;
  private static final int NO_CONTENT = 204;

  /// The first byte of a TLS alert record, which a TLS listener sends in response to plain text.
  private static final int TLS_ALERT = 0x15;

  private final Socket socket;
  private final InputStream in;
  private final OutputStream out;
  private final String authority;
  private volatile @Nullable Exception bodyFailure;
  private int status;

  /// Thrown when a plain-text request reaches a TLS listener.
  static final class TlsWantedException extends IOException {
    private static final long serialVersionUID = 1L;

    TlsWantedException() {
      super("the server requires TLS");
    }
  }

  /// Connects.
  ///
  /// @param tls the trust settings for an `https` URL, or null for Java's default
  /// @param silence the read timeout, or zero for none
  DuplexExchange(URI base, Duration timeout, Duration silence, @Nullable SSLContext tls)
      throws IOException {
    boolean secure = base.getScheme().equals("https");
    int port = base.getPort() < 0 ? (secure ? 443 : 80) : base.getPort();
    // Brackets around an IPv6 address are URL syntax, not part of the host.
    String host = base.getHost().replaceAll("[\\[\\]]", "");
    InetSocketAddress address = new InetSocketAddress(host, port);
    if (address.isUnresolved()) {
      throw new UnknownHostException(host);
    }
    Socket plain = new Socket();
    try {
      plain.connect(address, Math.toIntExact(timeout.toMillis()));
      plain.setTcpNoDelay(true);
      plain.setKeepAlive(true);
      plain.setSoTimeout(Math.toIntExact(silence.toMillis()));
      this.socket = secure ? secured(plain, host, port, tls) : plain;
      this.in = new BufferedInputStream(socket.getInputStream());
      this.out = new BufferedOutputStream(socket.getOutputStream(), CHUNK_BYTES + 64);
    } catch (IOException e) {
      plain.close();
      throw e;
    }
    this.authority = base.getAuthority();
  }

  private static Socket secured(Socket plain, String host, int port, @Nullable SSLContext tls)
      throws IOException {
    SSLSocketFactory factory =
        tls == null ? (SSLSocketFactory) SSLSocketFactory.getDefault() : tls.getSocketFactory();
    SSLSocket secure = (SSLSocket) factory.createSocket(plain, host, port, true);
    SSLParameters parameters = secure.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    secure.setSSLParameters(parameters);
    secure.startHandshake();
    return secure;
  }

  /// Sends a request with a small body, or none.
  ///
  /// @param headers complete header lines, excluding `Content-Length` and `Transfer-Encoding`
  /// @return the response body as a stream
  InputStream send(String method, String path, List<String> headers, byte[] body)
      throws IOException {
    String length = body.length == 0 ? "" : "Content-Length: " + body.length + "\r\n";
    out.write(head(method, path, headers, length));
    out.write(body);
    out.flush();
    return answer();
  }

  private byte[] head(String method, String path, List<String> headers, String length) {
    StringBuilder head = new StringBuilder();
    head.append(method).append(' ').append(path).append(" HTTP/1.1\r\n");
    head.append("Host: ").append(authority).append("\r\n").append(length);
    head.append("Connection: close\r\n");
    headers.forEach(header -> head.append(header).append("\r\n"));
    return head.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
  }

  /// Sends a request whose body is streamed by a separate thread.
  ///
  /// @param headers complete header lines, excluding `Content-Length` and `Transfer-Encoding`
  /// @return the response body as a stream
  InputStream send(String method, String path, List<String> headers, InputStream body)
      throws IOException {
    out.write(head(method, path, headers, "Transfer-Encoding: chunked\r\n"));
    out.flush();
    Thread.ofPlatform().daemon().name("body").start(() -> sendBody(body));
    return answer();
  }

  private void sendBody(InputStream body) {
    byte[] buffer = new byte[CHUNK_BYTES];
    try {
      for (int count = read(body, buffer); count >= 0; count = read(body, buffer)) {
        if (count > 0) {
          out.write((Integer.toHexString(count) + "\r\n").getBytes(StandardCharsets.US_ASCII));
          out.write(buffer, 0, count);
          out.write('\r');
          out.write('\n');
          out.flush();
        }
      }
      out.write("0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      out.flush();
    } catch (IOException e) {
      // The server stopped reading. Its response gives the reason or is truncated.
    }
  }

  private int read(InputStream body, byte[] buffer) {
    try {
      return body.read(buffer);
    } catch (IOException | RuntimeException e) {
      bodyFailure = e;
      return -1;
    }
  }

  private InputStream answer() throws IOException {
    in.mark(1);
    if (in.read() == TLS_ALERT) {
      throw new TlsWantedException();
    }
    in.reset();
    Map<String, String> headers;
    do {
      String[] words = line().split(" ", 3);
      if (words.length < 2 || !words[0].startsWith("HTTP/1.") || !words[1].matches("\\d{3}")) {
        throw new IOException("the response is not HTTP/1.1");
      }
      status = Integer.parseInt(words[1]);
      headers = headers();
    } while (status / 100 == 1);
    if (headers.getOrDefault("transfer-encoding", "").equalsIgnoreCase("chunked")) {
      return new Chunked();
    }
    String length = status == NO_CONTENT ? "0" : headers.get("content-length");
    if (length == null) {
      return in;
    }
    return new Bounded(Long.parseLong(length));
  }

  private Map<String, String> headers() throws IOException {
    Map<String, String> headers = new HashMap<>();
    for (String line = line(); !line.isEmpty(); line = line()) {
      int colon = line.indexOf(':');
      if (colon < 0 || headers.size() == HEADERS_MAX) {
        throw new IOException("the response headers are malformed");
      }
      headers.put(
          line.substring(0, colon).toLowerCase(Locale.ROOT), line.substring(colon + 1).strip());
    }
    return headers;
  }

  private String line() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("the server closed the connection before the response was complete");
      }
      if (line.size() == LINE_BYTES_MAX) {
        throw new IOException("a response header is too long");
      }
      line.write(next);
    }
    return line.toString(StandardCharsets.ISO_8859_1).stripTrailing();
  }

  /// The HTTP status of the response.
  int status() {
    return status;
  }

  /// Rethrows the failure, if any, that prevented the whole request body from being read.
  void requireWholeBody() throws IOException {
    switch (bodyFailure) {
      case null -> {}
      case IOException e -> throw e;
      case RuntimeException e -> throw e;
      case Exception e -> throw new IOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }

  /// A response body that is delimited within the connection.
  private abstract class Part extends InputStream {

    long left;

    /// Sets `left`; 0 at the end.
    abstract void next() throws IOException;

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
      if (length == 0) {
        return 0;
      }
      if (left == 0) {
        next();
      }
      if (left == 0) {
        return -1;
      }
      int count = in.read(bytes, from, (int) Math.min(length, left));
      if (count < 0) {
        throw new EOFException("the server closed the connection before the response was complete");
      }
      left -= count;
      return count;
    }
  }

  /// A body with a `Content-Length`.
  private final class Bounded extends Part {

    Bounded(long length) {
      left = length;
    }

    @Override
    void next() {}
  }

  /// A body with chunked transfer encoding.
  private final class Chunked extends Part {

    private boolean begun;
    private boolean ended;

    @Override
    void next() throws IOException {
      if (ended) {
        return;
      }
      if (begun && !line().isEmpty()) {
        throw new IOException("a response chunk is longer than its declared size");
      }
      begun = true;
      try {
        left = Long.parseLong(line().replaceFirst(";.*", "").strip(), 16);
      } catch (NumberFormatException e) {
        throw new IOException("a response chunk has an invalid size", e);
      }
      if (left == 0) {
        ended = true;
        headers();
      }
    }
  }
}
