package dev.pinfold.replication.link;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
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
import org.jspecify.annotations.Nullable;

/// A TCP port for the traffic between nodes. Any number of Raft groups and link services share it.
///
/// Safe for use by many threads.
public final class ClusterPort implements AutoCloseable {

  /// The idle time before a keepalive ping, and the timeout for its response.
  static final int KEEP_ALIVE_SECONDS = 20;

  private final InetSocketAddress address;
  private final LinkRouter links = new LinkRouter();
  private final RaftRouter raft = new RaftRouter();

  /// Ratis blocks in its handlers. Links only queue their frames, so they need no thread.
  private final ExecutorService raftThreads =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("raft-request").factory());

  private final Server server;

  /// @param tls the node's certificates, or null to listen without TLS
  /// @throws ProblemException `unusable_tls_files`
  public ClusterPort(InetSocketAddress address, @Nullable MutualTls tls) {
    this.address = address;
    this.server =
        NettyServerBuilder.forAddress(address)
            .sslContext(GrpcUtil.buildSslContextForServer(tls == null ? null : tls.read()))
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
            .addService(links.definition())
            .addService(raft.definition())
            .build();
  }

  /// Starts to listen.
  ///
  /// @throws ProblemException `cannot_listen`
  public void start() {
    try {
      server.start();
    } catch (IOException e) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.UNAVAILABLE,
                  ErrorCodes.CANNOT_LISTEN,
                  "A listener cannot listen on its address.")
              .with("listener", "replicated")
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
      server.shutdownNow().awaitTermination();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      raftThreads.shutdown();
    }
  }
}
