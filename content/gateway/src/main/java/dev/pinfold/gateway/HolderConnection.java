package dev.pinfold.gateway;

import java.io.EOFException;
import java.io.IOException;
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
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpParser;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.util.BufferUtil;
import org.jspecify.annotations.Nullable;

/// An HTTP/1.1 connection to a daemon's gateway. Unlike `HttpEndpoint`, it reads into the direct
/// buffer that is then written to the reader, and starts no timer per read.
///
/// One thread uses it at a time. Any thread may call [#closeIfStalled].
final class HolderConnection implements HttpParser.ResponseHandler, AutoCloseable {

  private static final System.Logger LOG = System.getLogger(HolderConnection.class.getName());
  private static final int HEAD_BYTES_MAX = 32 << 10;

  private final URI url;
  private final SocketChannel channel;
  private final HttpParser parser = new HttpParser(this, HEAD_BYTES_MAX);
  private ReadableByteChannel in;
  private WritableByteChannel out;
  private ByteBuffer buffer = BufferUtil.EMPTY_BUFFER;

  /// The start of the current wait for the daemon or for the next request.
  private volatile long sinceNanos;
  private volatile boolean waiting;
  private volatile boolean timedOut;

  private int status;
  private HttpFields.Mutable fields = HttpFields.build();
  private long length;
  private boolean persistent;
  private boolean headComplete;
  private boolean complete;
  private @Nullable ByteBuffer content;
  private @Nullable String failure;

  HolderConnection(URI url) throws IOException {
    this.url = url;
    this.channel = SocketChannel.open();
    this.in = channel;
    this.out = channel;
    parser.setHeaderCacheSize(0);
    parser.setHeaderCacheCaseSensitive(true);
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
  ResponseHead send(String request, ByteBuffer space) throws IOException {
    buffer = space;
    parser.reset();
    parser.setHeadResponse(request.startsWith("HEAD "));
    fields = HttpFields.build();
    length = -1;
    headComplete = false;
    complete = false;
    beginWait();
    byte[] bytes = request.getBytes(StandardCharsets.ISO_8859_1);
    // Writing a heap buffer would allocate a temporary direct one.
    ByteBuffer head =
        bytes.length > buffer.capacity()
            ? ByteBuffer.wrap(bytes)
            : buffer.clear().put(bytes).flip();
    while (head.hasRemaining()) {
      out.write(head);
    }
    fill();
    while (!headComplete) {
      advance();
    }
    waiting = false;
    if (status < 200 || status > 599) {
      throw new IOException("unexpected status " + status);
    }
    return new ResponseHead(status, fields, length);
  }

  /// Returns the next part of the body, which is valid until the next call, or null at its end.
  @Nullable ByteBuffer read() throws IOException {
    content = null;
    beginWait();
    while (content == null && !complete) {
      advance();
    }
    waiting = false;
    return content;
  }

  private void advance() throws IOException {
    boolean paused = parser.parseNext(buffer);
    if (failure != null) {
      throw new IOException(failure);
    }
    if (!paused && !buffer.hasRemaining()) {
      fill();
    }
  }

  /// A body that only the end of the connection delimits counts as truncated.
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
    boolean reusable = complete && persistent && !buffer.hasRemaining() && channel.isOpen();
    buffer = BufferUtil.EMPTY_BUFFER;
    content = null;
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

  @Override
  public void startResponse(HttpVersion version, int code, String reason) {
    status = code;
    persistent = version == HttpVersion.HTTP_1_1;
  }

  @Override
  public void parsedHeader(HttpField field) {
    if (field.getHeader() == HttpHeader.CONTENT_LENGTH) {
      length = field.getLongValue();
    } else if (field.getHeader() == HttpHeader.CONNECTION) {
      persistent &= !field.contains("close");
    } else if (ResponseHead.passes(field)) {
      fields.add(field);
    }
  }

  @Override
  public boolean headerComplete() {
    headComplete = true;
    return true;
  }

  @Override
  public boolean content(ByteBuffer part) {
    content = part;
    return true;
  }

  @Override
  public boolean contentComplete() {
    return false;
  }

  @Override
  public boolean messageComplete() {
    complete = true;
    return true;
  }

  @Override
  public void earlyEOF() {
    failure = "the response is truncated or malformed";
  }

  @Override
  public void badMessage(HttpException cause) {
    failure = "the response is malformed: " + cause.getReason();
  }
}
