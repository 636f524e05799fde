package dev.pinfold.acceptance.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.eclipse.jetty.http.MetaData;
import org.eclipse.jetty.http2.hpack.HpackDecoder;
import org.eclipse.jetty.http2.hpack.HpackException;
import org.jspecify.annotations.Nullable;

/// A client for one HTTP version that sends requests unchanged, also invalid ones, and reports
/// whether a response was cut short. It reuses its connection, for one request at a time.
final class WireClient implements Closeable {
  private static final int TIMEOUT_MILLIS = 60_000;
  private static final int FRAME_MAX = 16_384;

  /// nginx closes a connection after 1,000 requests.
  private static final int STREAMS_MAX = 500;

  enum Protocol {
    HTTP_1_0,
    HTTP_1_1,
    HTTP_1_1_CLOSE,
    HTTP_2
  }

  /// A response as far as it has arrived.
  static final class Response {
    /// 0 if the connection or stream ended before the headers.
    int status;

    final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    byte[] body = {};

    /// Whether a client would regard the response as complete.
    boolean complete;

    String header(String name) {
      return headers.getOrDefault(name, "");
    }

    private void add(String name, String value) {
      headers.merge(name, value, (first, second) -> first + ", " + second);
    }

    @Override
    public String toString() {
      String start = new String(body, 0, Math.min(body.length, 120), ISO_8859_1);
      Map<String, String> shown = new TreeMap<>(headers);
      shown.keySet().removeIf(name -> name.matches("(?i)access-control.*|.*ipfs.*|surrogate-key"));
      return "%d %s, %d bytes%s: %s"
          .formatted(
              status,
              shown,
              body.length,
              complete ? "" : ", aborted",
              start.replaceAll("[^ -~]", "."));
    }
  }

  /// Runs between the headers and the body of a response.
  interface Pause {
    void run() throws Exception;
  }

  final Protocol protocol;
  private final int port;
  private final @Nullable SSLContext tls;
  private @Nullable Connection connection;

  WireClient(Protocol protocol, int port, @Nullable SSLContext tls) {
    this.protocol = protocol;
    this.port = port;
    this.tls = tls;
  }

  String scheme() {
    return tls == null ? "http" : "https";
  }

  /// Sends a request. A timeout throws an exception.
  ///
  /// @param headers lines of the form `Name: value`, starting with `Host`
  Response send(String method, String target, List<String> headers, Pause pause) throws Exception {
    Connection used = connection == null ? new Connection() : connection;
    connection = used;
    Response response = new Response();
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    try {
      if (protocol == Protocol.HTTP_2) {
        used.writeHeaderFrames(method, target, headers);
        used.readFrames(response, body, pause);
      } else {
        used.writeHead(method, target, headers);
        used.readHead(response);
        pause.run();
        used.readBody(method, response, body);
      }
    } catch (EOFException | SocketException | SSLException _) {
      response.complete = false;
    }
    response.body = body.toByteArray();
    if (!response.complete
        || protocol == Protocol.HTTP_1_0
        || protocol == Protocol.HTTP_1_1_CLOSE
        || response.header("Connection").contains("close")
        || used.stream > 2 * STREAMS_MAX) {
      close();
    }
    return response;
  }

  /// Closes the connection. The next request opens another.
  @Override
  public void close() throws IOException {
    if (connection != null) {
      connection.socket.close();
      connection = null;
    }
  }

  private final class Connection {
    final Socket socket;
    final DataInputStream in;
    final HpackDecoder hpack = new HpackDecoder(1 << 20, System::nanoTime);
    int stream = -1;

    Connection() throws IOException {
      Socket plain = new Socket();
      // A paused response must not fit into this buffer.
      plain.setReceiveBufferSize(128 << 10);
      plain.setTcpNoDelay(true);
      plain.setSoTimeout(TIMEOUT_MILLIS);
      plain.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      socket =
          tls == null ? plain : tls.getSocketFactory().createSocket(plain, "127.0.0.1", port, true);
      if (socket instanceof SSLSocket secure) {
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setApplicationProtocols(
            new String[] {protocol == Protocol.HTTP_2 ? "h2" : "http/1.1"});
        // AES-GCM is slow without the optimizing compiler.
        parameters.setCipherSuites(
            new String[] {
              "TLS_CHACHA20_POLY1305_SHA256", "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256"
            });
        secure.setSSLParameters(parameters);
      }
      in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
      if (protocol == Protocol.HTTP_2) {
        write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
        // The windows of each stream and of the connection.
        writeFrame(4, 0, 0, ByteBuffer.allocate(6).putShort((short) 4).putInt(1 << 30).array());
        writeFrame(8, 0, 0, ByteBuffer.allocate(4).putInt(1 << 30).array());
      }
    }

    private void write(String text) throws IOException {
      socket.getOutputStream().write(text.getBytes(ISO_8859_1));
    }

    void writeHead(String method, String target, List<String> headers) throws IOException {
      write(
          "%s %s HTTP/1.%d\r\n%s%s\r\n\r\n"
              .formatted(
                  method,
                  target,
                  protocol == Protocol.HTTP_1_0 ? 0 : 1,
                  protocol == Protocol.HTTP_1_1_CLOSE ? "Connection: close\r\n" : "",
                  String.join("\r\n", headers)));
    }

    void readHead(Response response) throws IOException {
      int status = Integer.parseInt(line().substring(9, 12));
      for (String line = line(); !line.isEmpty(); line = line()) {
        int colon = line.indexOf(':');
        response.add(line.substring(0, colon), line.substring(colon + 1).strip());
      }
      response.status = status;
    }

    void readBody(String method, Response response, ByteArrayOutputStream body) throws IOException {
      if (method.equals("HEAD") || response.status == 204 || response.status == 304) {
        response.complete = true;
        return;
      }
      if (protocol != Protocol.HTTP_1_0 && response.header("Transfer-Encoding").equals("chunked")) {
        for (int length = 1; length > 0; line()) {
          length = Integer.parseInt(line(), 16);
          copy(length, body);
        }
      } else if (response.headers.containsKey("Content-Length")) {
        copy(Long.parseLong(response.header("Content-Length")), body);
      } else {
        in.transferTo(body);
        response.add("Connection", "close");
      }
      response.complete = true;
    }

    private void copy(long length, ByteArrayOutputStream body) throws IOException {
      byte[] buffer = new byte[(int) Math.min(length, 65_536)];
      for (long left = length; left > 0; ) {
        int read = in.read(buffer, 0, (int) Math.min(left, buffer.length));
        if (read < 0) {
          throw new EOFException();
        }
        body.write(buffer, 0, read);
        left -= read;
      }
    }

    private String line() throws IOException {
      StringBuilder line = new StringBuilder();
      for (int next = in.readUnsignedByte(); next != '\n'; next = in.readUnsignedByte()) {
        line.append((char) next);
      }
      return line.toString().strip();
    }

    void writeHeaderFrames(String method, String target, List<String> headers) throws IOException {
      StringBuilder fields = new StringBuilder();
      fields.append(literal(":method", method)).append(literal(":scheme", scheme()));
      fields.append(literal(":path", target));
      for (String header : headers) {
        String[] parts = header.split(": ", 2);
        String name = header.equals(headers.getFirst()) ? ":authority" : parts[0];
        fields.append(literal(name.toLowerCase(Locale.ROOT), parts[1]));
      }
      stream += 2;
      for (int from = 0; from < fields.length(); from += FRAME_MAX) {
        int to = Math.min(from + FRAME_MAX, fields.length());
        // HEADERS with END_STREAM, then CONTINUATION; the last frame has END_HEADERS.
        writeFrame(
            from == 0 ? 1 : 9,
            (from == 0 ? 1 : 0) | (to == fields.length() ? 4 : 0),
            stream,
            fields.substring(from, to).getBytes(ISO_8859_1));
      }
    }

    void readFrames(Response response, ByteArrayOutputStream body, Pause pause) throws Exception {
      while (true) {
        int lengthAndType = in.readInt();
        int type = lengthAndType & 0xFF;
        int flags = in.readUnsignedByte();
        boolean own = in.readInt() == stream;
        byte[] payload = new byte[lengthAndType >>> 8];
        in.readFully(payload);
        if (type == 4 && flags == 0) {
          writeFrame(4, 1, 0, new byte[0]);
        } else if (type == 7 || (own && type == 3)) {
          throw new EOFException("GOAWAY or RST_STREAM");
        } else if (own && type == 1) {
          decode(payload, response);
          pause.run();
        } else if (own && type == 0) {
          body.writeBytes(payload);
        }
        if (own && type <= 1 && (flags & 1) != 0) {
          response.complete = true;
          return;
        }
      }
    }

    private void decode(byte[] fields, Response response) throws IOException {
      try {
        MetaData.Response head = (MetaData.Response) hpack.decode(ByteBuffer.wrap(fields));
        head.getHttpFields().forEach(field -> response.add(field.getName(), field.getValue()));
        response.status = head.getStatus();
      } catch (HpackException e) {
        throw new IOException("invalid response headers", e);
      }
    }

    private void writeFrame(int type, int flags, int id, byte[] payload) throws IOException {
      ByteBuffer frame = ByteBuffer.allocate(9 + payload.length);
      frame.putInt((payload.length << 8) | type).put((byte) flags).putInt(id).put(payload);
      socket.getOutputStream().write(frame.array());
    }
  }

  /// Returns an HPACK field without indexing or Huffman coding.
  private static String literal(String name, String value) {
    StringBuilder field = new StringBuilder("\0");
    for (String text : List.of(name, value)) {
      field.append((char) Math.min(text.length(), 127));
      for (int rest = text.length() - 127; rest >= 0; rest = rest < 128 ? -1 : rest >> 7) {
        field.append((char) (rest < 128 ? rest : (rest & 127) | 128));
      }
      field.append(text);
    }
    return field.toString();
  }
}
