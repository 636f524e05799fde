package dev.pinfold.replication.link;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallExecutorSupplier;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;

/// A TCP port for the traffic between nodes. Any number of Raft groups and link services share it.
///
/// Safe for use by many threads.
public final class ClusterPort implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ClusterPort.class.getName());

  /// The idle time before a keepalive ping, and the timeout for its response.
  static final int KEEP_ALIVE_SECONDS = 20;

  private final @Nullable SslContext tls;
  private final NodeDirectory nodes = new NodeDirectory();
  private final LinkRouter links = new LinkRouter();
  private final RaftRouter raft = new RaftRouter();

  /// Ratis blocks in its handlers. Links only queue their frames, so they need no thread.
  private final ExecutorService raftThreads =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("raft-request").factory());

  private record Listener(String name, InetSocketAddress address, Server server) {}

  private final List<Listener> listeners = new CopyOnWriteArrayList<>();

  /// @param tls the node's certificates, or null to listen without TLS
  /// @throws ProblemException `unusable_tls_files`
  public ClusterPort(InetSocketAddress address, @Nullable MutualTls tls) {
    this.tls = GrpcUtil.buildSslContextForServer(tls == null ? null : tls.read());
    Server server =
        builder(address, EnumSet.allOf(Topic.class)).addService(raft.definition()).build();
    listeners.add(new Listener("replicated", address, server));
  }

  /// Adds an address that serves some topics and no Raft calls. Call this before [#start].
  ///
  /// @param name the listener's name in errors
  public void addListener(String name, InetSocketAddress address, Set<Topic> topics) {
    listeners.add(new Listener(name, address, builder(address, topics).build()));
  }

  private NettyServerBuilder builder(InetSocketAddress address, Set<Topic> topics) {
    return NettyServerBuilder.forAddress(address)
        .sslContext(tls)
        .maxInboundMessageSize(GrpcConfigKeys.MESSAGE_SIZE_MAX_DEFAULT.getSizeInt())
        .flowControlWindow(GrpcConfigKeys.FLOW_CONTROL_WINDOW_DEFAULT.getSizeInt())
        .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
        .permitKeepAliveTime(KEEP_ALIVE_SECONDS / 2, TimeUnit.SECONDS)
        .directExecutor()
        .callExecutor(
            new ServerCallExecutorSupplier() {
              @Override
              public <Q, R> @Nullable Executor getExecutor(
                  ServerCall<Q, R> call, Metadata headers) {
                return Topic.SERVICE.equals(call.getMethodDescriptor().getServiceName())
                    ? null
                    : raftThreads;
              }
            })
        .addService(links.definition(topics));
  }

  /// Starts to listen.
  ///
  /// @throws ProblemException `cannot_listen`
  public void start() {
    listeners.forEach(ClusterPort::start);
  }

  private static void start(Listener listener) {
    InetSocketAddress address = listener.address();
    try {
      listener.server().start();
      LOG.log(
          System.Logger.Level.INFO,
          listener.name()
              + " listens on "
              + address.getAddress().getHostAddress()
              + ":"
              + listener.server().getPort());
    } catch (IOException e) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.UNAVAILABLE,
                  ErrorCodes.CANNOT_LISTEN,
                  "A listener cannot listen on its address.")
              .with("listener", listener.name())
              .with("host", address.getHostString())
              .with("port", address.getPort())
              .with(
                  "reason",
                  address.isUnresolved()
                      ? "cannot resolve the host name"
                      : String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage())),
          e);
    }
  }

  public NodeDirectory nodes() {
    return nodes;
  }

  public LinkRouter links() {
    return links;
  }

  public RaftRouter raft() {
    return raft;
  }

  /// Closes all connections and frees the port.
  @Override
  public void close() {
    try {
      listeners.forEach(listener -> listener.server().shutdownNow());
      for (Listener listener : listeners) {
        listener.server().awaitTermination();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      raftThreads.shutdown();
    }
  }
}
