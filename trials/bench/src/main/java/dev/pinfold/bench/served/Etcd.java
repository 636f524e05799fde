package dev.pinfold.bench.served;

import dev.pinfold.bench.Crew;
import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.ServerProcess;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;

/// A local three-member etcd cluster with default settings, and gRPC clients for it.
final class Etcd implements AutoCloseable {

  private static final MethodDescriptor<byte[], byte[]> PUT =
      MethodDescriptor.newBuilder(new Messages(), new Messages())
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("etcdserverpb.KV/Put")
          .build();

  private static final class Messages implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] message) {
      return new ByteArrayInputStream(message);
    }

    /// The status of a call tells all that is wanted.
    @Override
    public byte[] parse(InputStream answer) {
      return new byte[0];
    }
  }

  private final int[] ports = ServerProcess.freePorts(6);
  private final List<Process> members = new ArrayList<>();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final AtomicLong keys = new AtomicLong();

  /// Starts them, and waits for a first write.
  void start(Path data) throws IOException {
    Files.createDirectories(data);
    String all = "m0=" + url(3) + ",m1=" + url(4) + ",m2=" + url(5);
    for (int i = 0; i < 3; i++) {
      members.add(
          new ProcessBuilder(
                  "etcd",
                  "--name=m" + i,
                  "--data-dir=" + data.resolve("m" + i),
                  "--listen-client-urls=" + url(i),
                  "--advertise-client-urls=" + url(i),
                  "--listen-peer-urls=" + url(3 + i),
                  "--initial-advertise-peer-urls=" + url(3 + i),
                  "--initial-cluster=" + all)
              .redirectErrorStream(true)
              .redirectOutput(data.resolve(i + ".log").toFile())
              .start());
      channels.add(NettyChannelBuilder.forAddress("127.0.0.1", ports[i]).usePlaintext().build());
    }
    for (ManagedChannel channel : channels) {
      put(
          channel,
          CallOptions.DEFAULT.withWaitForReady().withDeadlineAfter(1, TimeUnit.MINUTES),
          1);
    }
  }

  List<ProcessHandle> processes() {
    return members.stream().map(Process::toHandle).toList();
  }

  private String url(int port) {
    return "http://127.0.0.1:" + ports[port];
  }

  /// Puts new keys, and returns how many a second.
  ///
  /// @param spread whether clients ask all members, or the leader
  double rate(int clients, boolean spread, int valueBytes, Duration time)
      throws IOException, InterruptedException {
    int leader = leader();
    long before = keys.get();
    long start = System.nanoTime();
    Crew.run(
        clients,
        (client, crew) -> {
          while (!crew.hasFailed() && System.nanoTime() - start < time.toNanos()) {
            put(channels.get(spread ? client % 3 : leader), CallOptions.DEFAULT, valueBytes);
          }
        });
    return (keys.get() - before) * 1e9 / (System.nanoTime() - start);
  }

  private int leader() throws IOException {
    for (int i = 0; i < 3; i++) {
      if (RawHttp.ask(ports[i], "GET", "/metrics", "", "")
          .orThrow()
          .contains("\netcd_server_is_leader 1")) {
        return i;
      }
    }
    throw new IOException("etcd has no leader");
  }

  private void put(ManagedChannel channel, CallOptions options, int valueBytes) throws IOException {
    byte[] request = new byte[valueBytes + 128];
    CodedOutputStream out = CodedOutputStream.newInstance(request);
    out.writeString(1, String.valueOf(PinLines.cid(keys.incrementAndGet())));
    out.writeByteArray(2, new byte[valueBytes]);
    ClientCalls.blockingUnaryCall(
        channel, PUT, options, Arrays.copyOf(request, out.getTotalBytesWritten()));
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    members.forEach(member -> member.destroyForcibly().onExit().join());
  }
}
