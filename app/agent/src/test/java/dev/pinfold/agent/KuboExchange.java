package dev.pinfold.agent;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// One request to a [FakeKubo] and its answer, written as the HTTP server of Go writes it: a stream
/// in chunks, an error after the first byte in the trailer `X-Stream-Error`.
final class KuboExchange {

  private final InputStream in;
  private final OutputStream out;
  private final Map<String, String> headers = new HashMap<>();
  private final InputStream body;
  private final String target;
  private boolean answered;
  private boolean streaming;

  private KuboExchange(InputStream in, OutputStream out, String target) throws IOException {
    this.in = in;
    this.out = out;
    this.target = target;
    for (String line = line(in); !line.isEmpty(); line = line(in)) {
      int colon = line.indexOf(':');
      headers.put(
          line.substring(0, colon).toLowerCase(Locale.ROOT), line.substring(colon + 1).strip());
    }
    this.body = "chunked".equals(headers.get("transfer-encoding")) ? new Chunks() : empty();
  }

  private InputStream empty() {
    if (!headers.getOrDefault("content-length", "0").equals("0")) {
      throw new IllegalStateException("only uploads have a body here, and they come in chunks");
    }
    return InputStream.nullInputStream();
  }

  /// The next request of a connection.
  ///
  /// @throws EOFException if there is none
  static KuboExchange read(InputStream in, OutputStream out) throws IOException {
    String[] request = line(in).split(" ", -1);
    if (!request[0].equals("POST")) {
      throw new IllegalStateException("Kubo answers POST only, not " + request[0]);
    }
    return new KuboExchange(in, out, request[1]);
  }

  /// For example `pin/add`.
  String command() {
    String path = target.split("\\?", 2)[0];
    return path.substring("/api/v0/".length());
  }

  /// A parameter, its first value; empty if it is missing.
  String parameter(String name) {
    String[] parts = target.split("\\?", 2);
    for (String part : (parts.length == 1 ? "" : parts[1]).split("&", -1)) {
      if (part.startsWith(name + "=")) {
        return URLDecoder.decode(part.substring(name.length() + 1), StandardCharsets.UTF_8);
      }
    }
    return "";
  }

  String arg() {
    return parameter("arg");
  }

  /// Returns all values of the parameter `arg`.
  List<String> args() {
    return Stream.of(target.split("[?&]", -1))
        .filter(part -> part.startsWith("arg="))
        .map(part -> URLDecoder.decode(part.substring("arg=".length()), StandardCharsets.UTF_8))
        .toList();
  }

  /// Sends the request to a daemon and copies its response. The connection ends afterwards.
  void forward(URI daemon) throws IOException {
    byte[] content = body.readAllBytes();
    try (Socket upstream = new Socket(daemon.getHost(), daemon.getPort())) {
      String head =
          "POST %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\nContent-Type: %s\r\nContent-Length: %d\r\n\r\n"
              .formatted(target, daemon.getAuthority(), header("content-type"), content.length);
      upstream.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));
      upstream.getOutputStream().write(content);
      Thread.ofVirtual().start(() -> closeWithClient(upstream));
      byte[] buffer = new byte[8192];
      for (int count; (count = upstream.getInputStream().read(buffer)) >= 0; ) {
        out.write(buffer, 0, count);
        out.flush();
      }
    }
  }

  /// The daemon cancels a call when its connection closes.
  private void closeWithClient(Socket upstream) {
    try (upstream) {
      in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      // The client is gone either way.
    }
  }

  /// A header, its name in lower case; empty if it is missing.
  String header(String name) {
    return headers.getOrDefault(name, "");
  }

  InputStream body() {
    return body;
  }

  /// Waits until the client closes the connection.
  void awaitClient() throws IOException {
    if (in.read() >= 0) {
      throw new IllegalStateException("the client goes on");
    }
  }

  /// A whole answer.
  void send(int status, String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    answered = true;
    write("HTTP/1.1 " + status + " Status\r\nContent-Length: " + bytes.length + "\r\n\r\n");
    out.write(bytes);
    out.flush();
  }

  /// An error before the first byte.
  void refuse(String message) throws IOException {
    send(500, "{\"Message\":\"" + message + "\",\"Code\":0,\"Type\":\"error\"}\n");
  }

  /// A line of a stream, as a chunk; the first one begins the answer.
  void line(String json) throws IOException {
    if (!answered) {
      answered = true;
      streaming = true;
      write(
"""
HTTP/1.1 200 OK\r
Trailer: X-Stream-Error\r
X-Chunked-Output: 1\r
Transfer-Encoding: chunked\r
\r
""");
    }
    byte[] bytes = (json + "\n").getBytes(StandardCharsets.UTF_8);
    write(Integer.toHexString(bytes.length) + "\r\n");
    out.write(bytes);
    write("\r\n");
    out.flush();
  }

  /// Ends the stream with an error.
  void fail(String message) throws IOException {
    streaming = false;
    write("0\r\nX-Stream-Error: " + message + "\r\n\r\n");
    out.flush();
  }

  /// Ends what has begun; returns whether the connection can be kept.
  boolean end() throws IOException {
    if (streaming) {
      write("0\r\n\r\n");
      out.flush();
    }
    return answered && (!(body instanceof Chunks chunks) || chunks.last);
  }

  private void write(String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String line(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("the client is gone");
      }
      if (next != '\r') {
        line.write(next);
      }
    }
    return line.toString(StandardCharsets.UTF_8);
  }

  /// The body of an upload.
  private final class Chunks extends InputStream {

    private int left;
    private boolean last;

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      if (left == 0 && !last) {
        left = Integer.parseInt(line(in), 16);
        last = left == 0;
        if (last) {
          line(in);
        }
      }
      if (last) {
        return -1;
      }
      int count = in.read(bytes, offset, Math.min(length, left));
      if (count < 0) {
        throw new EOFException("the upload was cut off");
      }
      left -= count;
      if (left == 0) {
        line(in);
      }
      return count;
    }
  }
}
