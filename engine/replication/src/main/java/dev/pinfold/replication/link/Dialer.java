package dev.pinfold.replication.link;

import java.net.ConnectException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;

/// Opens links, over one connection to each member.
///
/// Safe for use by many threads.
public final class Dialer implements AutoCloseable {

  /// gRPC writes to standard error by itself. Why a link fails reaches its user as a problem.
  private static final java.util.logging.Logger GRPC =
      java.util.logging.Logger.getLogger("org.apache.ratis.thirdparty.io.grpc");

  static {
    GRPC.setLevel(java.util.logging.Level.SEVERE);
  }

  private static final int CONNECT_MILLIS = 2_000;

  private final String name;
  private final @Nullable SslContext tls;
  private final Map<String, ManagedChannel> channels = new HashMap<>();
  private boolean closed;

  /// @param name of this member
  /// @param tls null for none
  public Dialer(String name, @Nullable GrpcTlsConfig tls) {
    this.name = name;
    this.tls = GrpcUtil.buildSslContextForClient(tls);
  }

  /// Opens a link, without waiting for the other side.
  ///
  /// @param cluster the id of the one that the other side must be a member of
  public Link open(String address, Topic topic, String cluster) {
    Outgoing link = new Outgoing(channel(address).newCall(topic.method(), CallOptions.DEFAULT));
    link.start(cluster);
    return link;
  }

  private synchronized ManagedChannel channel(String address) {
    if (closed) {
      throw Link.broken("this member is stopping");
    }
    return channels.computeIfAbsent(address, this::connect);
  }

  private ManagedChannel connect(String address) {
    NettyChannelBuilder channel =
        NettyChannelBuilder.forTarget("dns:///" + address.replace("[", "%5B").replace("]", "%5D"))
            .proxyDetector(_ -> null)
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
            .keepAliveTime(LinkService.KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
            .userAgent("pinfold/" + name)
            .disableRetry()
            .directExecutor();
    return (tls == null ? channel.usePlaintext() : channel.sslContext(tls)).build();
  }

  /// Lets further links take a new connection: one that has failed waits ever longer for its next
  /// try. Open links go on.
  public synchronized void redial(String address) {
    ManagedChannel channel = channels.remove(address);
    if (channel != null) {
      channel.shutdown();
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    channels.values().forEach(ManagedChannel::shutdownNow);
  }

  private static final class Outgoing extends Link {
    private final ClientCall<byte[], byte[]> call;

    Outgoing(ClientCall<byte[], byte[]> call) {
      this.call = call;
    }

    void start(String cluster) {
      Metadata headers = new Metadata();
      headers.put(CLUSTER, cluster);
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onMessage(byte[] frame) {
              arrived(frame);
            }

            @Override
            public void onReady() {
              becameReady();
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              if (status.getCause() instanceof ConnectException) {
                notConnected(reason(status).replaceFirst("^finishConnect.*?: ", ""));
              } else {
                ended(reason(status));
              }
            }
          },
          headers);
      call.request(AHEAD);
    }

    private static String reason(Status status) {
      String reason = Objects.requireNonNullElse(status.getDescription(), "the link has ended");
      for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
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
