package dev.pinfold.shards;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("shards")
class ConnectTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @Test
  void connect_firstAttemptTimesOut_retries(@TempDir Path directory) throws Exception {
    try (TestNode node = new TestNode(directory, 1);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        ServerSocket proxy = new ServerSocket(0, 8, LOOPBACK)) {
      node.connect().close();
      proxy.setSoTimeout(60_000);
      Future<Cluster> connecting = threads.submit(() -> connect(proxy));
      try (Socket _ = proxy.accept();
          Socket client = proxy.accept();
          Socket server = new Socket(LOOPBACK, TestNode.PORT)) {
        var _ = threads.submit(() -> client.getInputStream().transferTo(server.getOutputStream()));
        var _ = threads.submit(() -> server.getInputStream().transferTo(client.getOutputStream()));
        try (Cluster cluster = connecting.get()) {
          assertEquals(1, cluster.overview(0, 10).allShards());
        }
      }
    }
  }

  @Test
  void connect_nothingListens_failsAsUnreachable() throws IOException {
    ServerSocket closed = new ServerSocket(0, 8, LOOPBACK);
    closed.close();
    ProblemException failure = assertThrows(ProblemException.class, () -> connect(closed));
    assertEquals("cluster_unreachable", failure.problem().code());
  }

  private static Cluster connect(ServerSocket seed) {
    return Cluster.connect(List.of("127.0.0.1:" + seed.getLocalPort()), null);
  }
}
