package dev.pinfold.replication.link;

import dev.pinfold.base.tls.ReloadingKeyManager;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;

/// Opens links to other members. It uses two connections per member: one for application traffic
/// and one for everything else.
///
/// Safe for use by many threads.
public final class Dialer implements AutoCloseable {

  /// Silenced because gRPC logs directly to standard error. Link failures reach callers as errors.
  private static final java.util.logging.Logger GRPC =
      java.util.logging.Logger.getLogger("org.apache.ratis.thirdparty.io.grpc");

  static {
    GRPC.setLevel(java.util.logging.Level.SEVERE);
  }

  private static final int CONNECT_MILLIS = 2_000;

  /// The flow control window of an application link. It is small because there is one link per
  /// client.
  private static final int TENANT_WINDOW = 64 << 10;

  /// How long a connection must have delivered nothing before it counts as lost, and not as slow.
  public static final Duration SILENCE = Duration.ofSeconds(6);

  /// @param address the peer's own address
  /// @param target the address to connect to
  private record Line(String address, String target, boolean ofTenants) {}

  private static final class Connection {
    final ManagedChannel channel;

    /// When the last frame arrived, or else when the connection was created.
    volatile long activeNanos = System.nanoTime();

    /// Whether the last link could not connect. gRPC fails the link before it changes the channel's
    /// state.
    volatile boolean refused;

    Connection(ManagedChannel channel) {
      this.channel = channel;
    }

    boolean hasFailed() {
      return channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE;
    }

    boolean isLost(Duration silence) {
      return refused || hasFailed() || System.nanoTime() - activeNanos >= silence.toNanos();
    }
  }

  private final String name;
  private final String service;
  private final @Nullable SslContext tls;
  private final @Nullable KeyManager keys;
  private final NodeDirectory nodes;
  private final Map<Line, Connection> connections = new HashMap<>();
  private boolean closed;

  /// @param name this member's name
  /// @param service the name of the service to call on each peer; see [LinkRouter]
  /// @param tls the TLS settings, or null to connect without TLS
  public Dialer(String name, String service, @Nullable GrpcTlsConfig tls) {
    this(name, service, tls, new NodeDirectory());
  }

  /// Creates a dialer whose [Topic#TENANT] links follow the routes of a directory.
  public Dialer(String name, String service, @Nullable GrpcTlsConfig tls, NodeDirectory nodes) {
    this.nodes = nodes;
    this.name = name;
    this.service = service;
    this.tls = GrpcUtil.buildSslContextForClient(tls);
    this.keys =
        tls == null || tls.getKeyManager() == null ? null : tls.getKeyManager().getKeyManager();
  }

  /// Opens a link without waiting for the peer.
  ///
  /// @param cluster the id of the cluster that the peer must belong to
  public Link open(String address, Topic topic, String cluster) {
    return open(address, topic, cluster, null);
  }

  /// Opens a [Topic#REPORT] link that tells the peer who is calling. A peer that has lost its disk
  /// learns in this way that its cluster still exists.
  ///
  /// @param cluster the caller's cluster id; if empty, the caller announces nothing
  /// @param self the caller's address
  public Link announce(String address, String cluster, String self) {
    return open(address, Topic.REPORT, cluster, cluster.isEmpty() ? null : self);
  }

  private Link open(String address, Topic topic, String cluster, @Nullable String self) {
    Line line = line(address, topic == Topic.TENANT);
    Outgoing link = new Outgoing(line, connection(line), topic);
    link.start(service, cluster, self);
    return link;
  }

  private Line line(String address, boolean ofTenants) {
    return new Line(address, ofTenants ? nodes.target(address) : address, ofTenants);
  }

  /// Returns whether an idle link is open, and uses the address that a new link would use.
  public static boolean isReusable(Link link) {
    return link.isOpen() && link instanceof Outgoing outgoing && outgoing.isOnCurrentRoute();
  }

  private synchronized Connection connection(Line line) {
    if (closed) {
      throw Link.broken("this member is stopping");
    }
    Connection known = connections.get(line);
    if (known != null && known.hasFailed()) {
      known.channel.resetConnectBackoff();
    }
    try {
      return connections.computeIfAbsent(line, _ -> new Connection(connect(line)));
    } catch (IllegalArgumentException e) {
      throw Link.broken("cannot connect to " + line.target() + ": " + e.getMessage());
    }
  }

  private ManagedChannel connect(Line line) {
    NettyChannelBuilder channel =
        NettyChannelBuilder.forTarget(
                "dns:///" + line.target().replace("[", "%5B").replace("]", "%5D"))
            .proxyDetector(_ -> null)
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
            .keepAliveTime(ClusterPort.KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
            .userAgent("pinfold/" + name)
            .disableRetry()
            .directExecutor();
    if (line.ofTenants()) {
      channel.flowControlWindow(TENANT_WINDOW);
    }
    return (tls == null ? channel.usePlaintext() : channel.sslContext(tls)).build();
  }

  /// Replaces the connections to a peer that have failed, or have delivered nothing for [#SILENCE],
  /// because gRPC and TCP retry them less and less often. Open links are not affected.
  ///
  /// Other connections are kept. A TLS handshake after every timeout would add load to a peer that
  /// is only slow, and could keep it overloaded.
  public void redial(String address) {
    redial(address, SILENCE);
  }

  /// Does the same as [#redial(String)], with another limit for the silence.
  public synchronized void redial(String address, Duration silence) {
    for (Line line : List.copyOf(connections.keySet())) {
      Connection connection = Objects.requireNonNull(connections.get(line));
      if (line.address().equals(address) && connection.isLost(silence)) {
        connections.remove(line);
        connection.channel.shutdown();
      }
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    connections.values().forEach(connection -> connection.channel.shutdownNow());
  }

  /// Adds this end's invalid certificate to a connection failure. The peer's TLS alert omits it.
  private String withOwnCertificate(String reason) {
    String invalidity =
        keys instanceof ReloadingKeyManager own ? own.status().invalidity(Instant.now()) : null;
    return invalidity == null ? reason : reason + " (on " + name + ", " + invalidity + ")";
  }

  private final class Outgoing extends Link {
    private final Line line;
    private final Connection connection;
    private final ClientCall<byte[], byte[]> call;

    Outgoing(Line line, Connection connection, Topic topic) {
      this.line = line;
      this.connection = connection;
      this.call = connection.channel.newCall(topic.method(), CallOptions.DEFAULT);
    }

    boolean isOnCurrentRoute() {
      return line.equals(line(line.address(), line.ofTenants()));
    }

    void start(String service, String cluster, @Nullable String self) {
      Metadata headers = new Metadata();
      headers.put(SERVICE, service);
      headers.put(CLUSTER, cluster);
      if (self != null) {
        headers.put(CALLER, self);
      }
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onMessage(byte[] frame) {
              connection.activeNanos = System.nanoTime();
              arrived(frame);
            }

            @Override
            public void onReady() {
              connection.refused = false;
              becameReady();
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              if (status.getCause() instanceof ConnectException) {
                connection.refused = true;
                notConnected(reason(status).replaceFirst("^finishConnect.*?: ", ""));
              } else if (status.getCause() != null || status.getCode() == Status.Code.UNAVAILABLE) {
                ended(withOwnCertificate(reason(status)));
              } else {
                ended(reason(status));
              }
            }
          },
          headers);
      call.request(AHEAD);
    }

    private static String reason(Status status) {
      String reason = Objects.requireNonNullElse(status.getDescription(), "the link was closed");
      for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
        if (cause instanceof NoRouteToHostException) {
          return "no route to the host";
        }
        reason = Objects.requireNonNullElse(cause.getMessage(), reason);
      }
      return reason;
    }

    @Override
    boolean isReady() {
      return call.isReady();
    }

    @Override
    void write(byte[] frame) {
      call.sendMessage(frame);
    }

    @Override
    void request(int count) {
      call.request(count);
    }

    @Override
    void finish() {
      call.cancel("the link is closed", null);
    }
  }
}
