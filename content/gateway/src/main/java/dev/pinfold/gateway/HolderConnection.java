package dev.pinfold.gateway;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.eclipse.jetty.util.BufferUtil;

/// An HTTP/1.1 connection to a daemon's gateway. Unlike `HttpEndpoint`, it starts no timer per
/// read.
/// Jetty's parser would take a fifth of the Java CPU time of a small request.
///
/// One thread uses it at a time. Any thread may call [#closeIfStalled].
final class HolderConnection implements AutoCloseable {

  /// The status of a response, and the length of its body or -1.
  record Head(int status, long length) {}

  private static final System.Logger LOG = System.getLogger(HolderConnection.class.getName());
  private static final int HEAD_BYTES_MAX = 32 << 10;

  private final URI url;
  private final SocketChannel channel;
  private ReadableByteChannel in;
  private WritableByteChannel out;
  private ByteBuffer buffer = BufferUtil.EMPTY_BUFFER;

  /// The start of the current wait for the daemon or for the next request.
  private volatile long sinceNanos;
  private volatile boolean waiting;
  private volatile boolean timedOut;

  private final byte[] scratch = new byte[128];
  private int headBytes;
  private boolean persistent;
  private boolean chunked;
  private boolean inChunk;

  /// The unread bytes of the body or of the current chunk.
  private long left;

  HolderConnection(URI url) throws IOException {
    this.url = url;
    this.channel = SocketChannel.open();
    this.in = channel;
    this.out = channel;
  }

  URI url() {
    return url;
  }

  void connect() throws IOException {
    boolean tls = url.getScheme().equals("https");
    int port = url.getPort() >= 0 ? url.getPort() : tls ? 443 : 80;
    beginWait();
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    channel.connect(new InetSocketAddress(InetAddress.getByName(url.getHost()), port));
    if (tls) {
      SSLSocketFactory factory = (SSLSocketFactory) SSLSocketFactory.getDefault();
      SSLSocket socket =
          (SSLSocket) factory.createSocket(channel.socket(), url.getHost(), port, true);
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      socket.setSSLParameters(parameters);
      in = Channels.newChannel(socket.getInputStream());
      out = Channels.newChannel(socket.getOutputStream());
    }
  }

  /// Sends a request and reads the head of its response.
  ///
  /// @param space the buffer to use until the response has been read
  Head send(String request, ByteBuffer space) throws IOException {
    buffer = space;
    persistent = false;
    beginWait();
    ByteBuffer head = buffer.clear().put(request.getBytes(StandardCharsets.ISO_8859_1)).flip();
    while (head.hasRemaining()) {
      out.write(head);
    }
    fill();
    Head response = readHead();
    waiting = false;
    return response;
  }

  private Head readHead() throws IOException {
    headBytes = 0;
    String first = line();
    long status =
        first.startsWith("HTTP/1.1 ") && first.length() >= 12
            ? number(first.substring(9, 12), 10)
            : 0;
    if (status < 200 || status > 599) {
      throw new IOException("the response has an unexpected status line");
    }
    long length = -1;
    boolean chunks = false;
    boolean closes = false;
    for (String line = line(); !line.isEmpty(); line = line()) {
      if (line.startsWith("Access-Control-")) {
        continue;
      }
      int colon = line.indexOf(':');
      String name = line.substring(0, Math.max(0, colon)).toLowerCase(Locale.ROOT);
      String value = line.substring(colon + 1).trim();
      switch (name) {
        case "content-length" -> length = number(value, 10);
        case "transfer-encoding" -> chunks = value.equalsIgnoreCase("chunked");
        case "connection" -> closes = value.equalsIgnoreCase("close");
        default -> {}
      }
    }
    boolean empty = status == 204 || status == 304;
    if (!empty && chunks == (length >= 0)) {
      throw new IOException("the response must have either a length or chunks");
    }
    chunked = chunks && !empty;
    inChunk = false;
    left = empty || chunks ? 0 : length;
    persistent = !closes;
    return new Head((int) status, length);
  }

  /// Returns the rest of the body as a stream.
  InputStream body() {
    return new InputStream() {
      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] bytes, int from, int length) throws IOException {
        return HolderConnection.this.read(bytes, from, length);
      }
    };
  }

  /// Reads a whole body. A chunked one is cut off after a limit.
  byte[] readBody(int limit) throws IOException {
    if (chunked) {
      return body().readNBytes(limit);
    }
    byte[] bytes = new byte[Math.toIntExact(left)];
    body().readNBytes(bytes, 0, bytes.length);
    return bytes;
  }

  private int read(byte[] bytes, int from, int length) throws IOException {
    beginWait();
    if (left == 0 && chunked) {
      nextChunk();
    }
    while (left > 0 && !buffer.hasRemaining()) {
      fill();
    }
    waiting = false;
    if (left == 0) {
      return -1;
    }
    int count = (int) Math.min(left, Math.min(length, buffer.remaining()));
    buffer.get(bytes, from, count);
    left -= count;
    return count;
  }

  private void nextChunk() throws IOException {
    headBytes = 0;
    if (inChunk && !line().isEmpty()) {
      throw new IOException("a chunk is longer than declared");
    }
    inChunk = true;
    left = number(line().split(";", 2)[0], 16);
    while (left == 0 && chunked) {
      // Trailers are skipped.
      chunked = !line().isEmpty();
    }
  }

  private static long number(String text, int radix) throws IOException {
    try {
      long number = Long.parseLong(text, radix);
      if (number < 0) {
        throw new IOException("the response has a negative number");
      }
      return number;
    } catch (NumberFormatException e) {
      throw new IOException("the response has an invalid number", e);
    }
  }

  private String line() throws IOException {
    String line = "";
    while (headBytes < HEAD_BYTES_MAX) {
      if (!buffer.hasRemaining()) {
        fill();
      }
      int count = Math.min(scratch.length, buffer.remaining());
      buffer.get(buffer.position(), scratch, 0, count);
      String piece = new String(scratch, 0, count, StandardCharsets.ISO_8859_1);
      int end = piece.indexOf('\n');
      int used = end < 0 ? count : end + 1;
      buffer.position(buffer.position() + used);
      headBytes += used;
      if (end >= 0) {
        return (line + piece.substring(0, end)).trim();
      }
      line += piece;
    }
    throw new IOException("the response headers are too long");
  }

  private void fill() throws IOException {
    if (in.read(buffer.clear()) < 0) {
      throw new EOFException("the daemon closed the connection");
    }
    buffer.flip();
  }

  private void beginWait() {
    sinceNanos = System.nanoTime();
    waiting = true;
  }

  /// Detaches the buffer, and returns whether the connection can send another request.
  boolean finish() {
    boolean reusable =
        left == 0 && !chunked && persistent && !buffer.hasRemaining() && channel.isOpen();
    buffer = BufferUtil.EMPTY_BUFFER;
    return reusable;
  }

  boolean isUnusedFor(Duration time) {
    return System.nanoTime() - sinceNanos > time.toNanos();
  }

  void closeIfStalled(Duration timeout) {
    if (waiting && isUnusedFor(timeout)) {
      timedOut = true;
      close();
    }
  }

  boolean timedOut() {
    return timedOut;
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "cannot close the connection to " + url, e);
    }
  }
}
