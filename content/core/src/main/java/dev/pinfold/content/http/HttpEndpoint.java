package dev.pinfold.content.http;

import dev.pinfold.base.tls.TlsFailure;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// Sends requests to one base URL, and keeps idle connections for reuse. A request never waits for
/// a connection, and redirects are not followed. Thread-safe; an interrupt cancels a call.
public final class HttpEndpoint implements AutoCloseable {

  /// The prefix of a Unix socket address, as in Kubo's `Addresses.API`.
  private static final String UNIX = "/unix/";

  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)localhost|127(\\.[0-9]+){3}|\\[[0:]+:1]");

  private static final int IDLE_MAX = 64;

  /// Shorter than the time after which servers and firewalls drop an idle connection.
  private static final long IDLE_NANOS = Duration.ofSeconds(25).toNanos();

  /// Optional behavior.
  public enum Option {
    /// Connects through the proxy that the JVM's `http.proxyHost` or `https.proxyHost` names.
    SYSTEM_PROXY,
    /// Accepts a trusted certificate regardless of the host names that it lists.
    ANY_HOST_NAME
  }

  private final URI base;
  private final Duration connectTimeout;
  private final @Nullable SSLContext tls;
  private final Set<Option> options;
  private final @Nullable InetSocketAddress proxy;
  private final boolean secure;
  private final boolean unix;
  private final Set<Connection> open = new HashSet<>();
  private final Deque<Connection> idle = new ArrayDeque<>();
  private boolean closed;

  /// @param base an `http` or `https` URL, or `/unix/` followed by a socket path
  /// @param connectTimeout covers the TLS handshake too
  /// @param tls the trust settings for an `https` URL; null for the JVM's trust store
  public HttpEndpoint(
      URI base, Duration connectTimeout, @Nullable SSLContext tls, Option... options) {
    this.base = base;
    this.connectTimeout = connectTimeout;
    this.tls = tls;
    this.options = Set.of(options);
    this.secure = "https".equalsIgnoreCase(base.getScheme());
    this.unix = base.toString().startsWith(UNIX);
    this.proxy = !unix && this.options.contains(Option.SYSTEM_PROXY) ? proxyFor(base) : null;
  }

  /// Returns whether the address is a Unix socket or a loopback address.
  public boolean isLocal() {
    return unix || LOOPBACK.matcher(String.valueOf(base.getHost())).matches();
  }

  private static @Nullable InetSocketAddress proxyFor(URI base) {
    Proxy first = ProxySelector.getDefault().select(base).getFirst();
    return first.type() == Proxy.Type.HTTP ? (InetSocketAddress) first.address() : null;
  }

  /// Sends a request and waits for the response headers. The deadline also covers the body.
  ///
  /// @throws SocketTimeoutException if the deadline passes
  /// @throws InterruptedIOException if the thread is interrupted; the interrupt flag stays set
  /// @throws ConnectException if the connection is refused or times out
  /// @throws IllegalArgumentException if the target or a header contains a line break
  public Response send(Request request, Deadline deadline) throws IOException {
    byte[] head = request.head(prefix(), authority());
    Connection reused = borrow();
    Connection connection = reused == null ? connect(deadline) : reused;
    try {
      return exchange(connection, head, request, deadline);
    } catch (IOException e) {
      // The server may just have closed an idle connection.
      if (e instanceof InterruptedIOException || !request.idempotent()) {
        throw e;
      }
      return exchange(connect(deadline), head, request, deadline);
    }
  }

  /// Opens a connection for the next request, to find out whether the server accepts one.
  public void connect() throws IOException {
    release(connect(Deadline.NONE), true);
  }

  private Response exchange(Connection connection, byte[] head, Request request, Deadline deadline)
      throws IOException {
    try {
      connection.send(head, request, deadline);
      return new Response(connection.in, request.method(), whole -> release(connection, whole));
    } catch (IOException | RuntimeException e) {
      release(connection, false);
      throw e;
    }
  }

  private String prefix() {
    String path = unix ? "" : base.getRawPath();
    while (path.endsWith("/")) {
      path = path.substring(0, path.length() - 1);
    }
    return proxy != null && !secure ? "http://" + authority() + path : path;
  }

  private String authority() {
    return unix ? "localhost" : base.getRawAuthority().substring(userInfoLength());
  }

  private int userInfoLength() {
    return base.getRawAuthority().lastIndexOf('@') + 1;
  }

  /// Returns the host without the brackets of an IPv6 address. `URI.getHost` would be null for a
  /// name with an underscore, which container names often have.
  private String host() {
    String host = authority().substring(0, portSeparator());
    return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
  }

  private int port() {
    String digits = authority().substring(Math.min(portSeparator() + 1, authority().length()));
    return digits.isEmpty() ? (secure ? 443 : 80) : Integer.parseInt(digits);
  }

  private int portSeparator() {
    int colon = authority().lastIndexOf(':');
    return colon > authority().lastIndexOf(']') ? colon : authority().length();
  }

  private Connection connect(Deadline call) throws IOException {
    try {
      return connectOnce(call);
    } catch (SSLException e) {
      // A JVM's first handshake on a busy machine can outlast the server's timeout.
      if (TlsFailure.of(e) != TlsFailure.OTHER) {
        throw e;
      }
      return connectOnce(call);
    }
  }

  private Connection connectOnce(Deadline call) throws IOException {
    SocketAddress address = address();
    // A short timeout of the whole call also bounds the time to connect.
    Duration timeout = call.boundedBy(connectTimeout);
    SocketChannel channel =
        unix ? SocketChannel.open(StandardProtocolFamily.UNIX) : SocketChannel.open();
    Connection connection = register(new Connection(channel, Deadline.in(timeout)));
    try {
      connection.guarded(() -> channel.connect(address) ? 1 : 0);
      if (!unix) {
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
      }
      if (secure) {
        secure(connection, timeout);
      }
      return connection;
    } catch (IOException | RuntimeException e) {
      release(connection, false);
      if (e instanceof SocketTimeoutException) {
        throw (IOException) new ConnectException("connection timed out").initCause(e);
      }
      throw e;
    }
  }

  private SocketAddress address() throws UnknownHostException {
    if (unix) {
      return UnixDomainSocketAddress.of(base.getPath().substring(UNIX.length() - 1));
    }
    InetSocketAddress address =
        proxy == null
            ? new InetSocketAddress(host(), port())
            : new InetSocketAddress(proxy.getHostString(), proxy.getPort());
    if (address.isUnresolved()) {
      throw new UnknownHostException("unknown host " + address.getHostString());
    }
    return address;
  }

  private void secure(Connection connection, Duration timeout) throws IOException {
    if (proxy != null) {
      String target = authority().substring(0, portSeparator()) + ":" + port();
      Request tunnel = new Request("CONNECT", target);
      connection.send(tunnel.head("", target), tunnel, Deadline.in(timeout));
      int status = new Response(connection.in, tunnel.method(), _ -> {}).status();
      if (status != 200) {
        throw new IOException("the proxy " + proxy.getHostString() + " returned HTTP " + status);
      }
    }
    SSLSocketFactory factory =
        tls == null ? (SSLSocketFactory) SSLSocketFactory.getDefault() : tls.getSocketFactory();
    SSLSocket socket =
        (SSLSocket) factory.createSocket(connection.channel.socket(), host(), port(), true);
    if (!options.contains(Option.ANY_HOST_NAME)) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      socket.setSSLParameters(parameters);
    }
    connection.secure(socket);
  }

  private synchronized Connection register(Connection connection) {
    open.add(connection);
    if (closed) {
      connection.close();
    }
    return connection;
  }

  private synchronized @Nullable Connection borrow() {
    while (!idle.isEmpty() && System.nanoTime() - idle.getLast().idleSinceNanos > IDLE_NANOS) {
      release(idle.removeLast(), false);
    }
    while (!idle.isEmpty()) {
      Connection newest = idle.removeFirst();
      if (newest.isReusable()) {
        return newest;
      }
      release(newest, false);
    }
    return null;
  }

  private synchronized void release(Connection connection, boolean whole) {
    if (whole && !connection.isSending() && !closed && idle.size() < IDLE_MAX) {
      connection.idleSinceNanos = System.nanoTime();
      idle.addFirst(connection);
    } else {
      open.remove(connection);
      connection.close();
    }
  }

  /// Closes all connections, which aborts the calls in progress.
  @Override
  public synchronized void close() {
    closed = true;
    open.forEach(Connection::close);
    open.clear();
    idle.clear();
  }
}
