package dev.pinfold.replication.link;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.jspecify.annotations.Nullable;

/// Accepts links from other members and serves each in its own thread.
///
/// @param tls the TLS settings, or null to listen without TLS
/// @param cluster supplies this member's cluster id, which is empty while it has no cluster
/// @param handler serves a link; if it throws a [ProblemException], the peer receives the message
public record LinkService(
    InetSocketAddress address,
    @Nullable GrpcTlsConfig tls,
    Supplier<String> cluster,
    BiConsumer<Topic, Link> handler) {

  private static final System.Logger LOG = System.getLogger(LinkService.class.getName());

  /// The idle time before a keepalive ping, and the timeout for its response.
  static final int KEEP_ALIVE_SECONDS = 20;

  /// Adds this service to a gRPC server.
  public NettyServerBuilder addTo(NettyServerBuilder server) {
    ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(Topic.SERVICE);
    for (Topic topic : Topic.values()) {
      service.addMethod(topic.method(), (call, headers) -> take(topic, call, headers));
    }
    return server
        .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
        .permitKeepAliveTime(KEEP_ALIVE_SECONDS / 2, TimeUnit.SECONDS)
        .addService(service.build());
  }

  /// Starts a server with only this service, without Raft.
  ///
  /// @return an action that stops the server and frees the port
  /// @throws ProblemException `cannot_listen`
  public Runnable listen() {
    Server server =
        addTo(NettyServerBuilder.forAddress(address))
            .directExecutor()
            .sslContext(GrpcUtil.buildSslContextForServer(tls))
            .build();
    try {
      server.start();
    } catch (IOException e) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.UNAVAILABLE,
                  "cannot_listen",
                  "A listener cannot listen on its address.")
              .with("listener", "replicated")
              .with("host", address.getHostString())
              .with("port", address.getPort())
              .with(
                  "reason",
                  String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage())),
          e);
    }
    return () -> {
      try {
        server.shutdownNow().awaitTermination();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    };
  }

  private ServerCall.Listener<byte[]> take(
      Topic topic, ServerCall<byte[], byte[]> call, Metadata headers) {
    boolean same = cluster.get().equals(headers.get(Link.CLUSTER));
    Incoming link = new Incoming(call, same ? null : headers.get(Link.CALLER));
    call.request(Link.AHEAD);
    boolean ours = topic == Topic.REPORT || same;
    Thread.startVirtualThread(() -> answer(topic, link, ours));
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(byte[] frame) {
        link.arrived(frame);
      }

      @Override
      public void onReady() {
        link.becameReady();
      }

      @Override
      public void onCancel() {
        link.ended("the peer closed the link");
      }
    };
  }

  private void answer(Topic topic, Incoming link, boolean ours) {
    try {
      if (!ours) {
        throw Link.broken("the peer is not a member of this cluster");
      }
      handler.accept(topic, link);
    } catch (ProblemException e) {
      link.outcome = Status.ABORTED.withDescription(e.problem().message());
    } catch (RuntimeException e) {
      LOG.log(
          System.Logger.Level.ERROR,
          "internal error while serving a " + topic + " request from a member",
          e);
      link.outcome = Status.INTERNAL.withDescription(e.toString());
    } finally {
      link.close();
    }
  }

  private static final class Incoming extends Link {
    private final ServerCall<byte[], byte[]> call;
    private final @Nullable String foreignCaller;
    private Status outcome = Status.OK;
    private boolean begun;

    Incoming(ServerCall<byte[], byte[]> call, @Nullable String foreignCaller) {
      this.call = call;
      this.foreignCaller = foreignCaller;
    }

    @Override
    public @Nullable String foreignCaller() {
      return foreignCaller;
    }

    @Override
    boolean isReady() {
      return call.isReady();
    }

    @Override
    void write(byte[] frame) {
      if (!begun) {
        begun = true;
        call.sendHeaders(new Metadata());
      }
      call.sendMessage(frame);
    }

    @Override
    void request(int count) {
      call.request(count);
    }

    @Override
    void finish() {
      call.close(outcome, new Metadata());
    }
  }
}
