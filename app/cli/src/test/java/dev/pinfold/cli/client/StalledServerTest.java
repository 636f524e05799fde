package dev.pinfold.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.cli.CommandRun;
import dev.pinfold.cli.command.ExitCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests that `--wait-timeout` ends a command whose server accepts connections but stops
/// responding.
@Timeout(120)
class StalledServerTest {
  private static final String CID = "bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy";
  private static final String OTHER_CID =
      "bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku";
  private static final String REMOVED = "QmYwAPJzv5CZsnA625s3Xf2nemtYgPpHdWEz79ojWnPbdG";
  private static final String DENIED = "QmT78zSuBmuS4z925WZfrqQ1qHaJ56DQaTfyMUF7F8ff5o";

  @TempDir Path directory;

  private final Queue<AutoCloseable> sockets = new ConcurrentLinkedQueue<>();
  private final Map<String, Future<CommandRun>> runs = new LinkedHashMap<>();

  @AfterEach
  void closeSockets() throws Exception {
    for (AutoCloseable socket : sockets) {
      socket.close();
    }
  }

  @Test
  void commands_serverStalls_failAfterTheTimeout() throws Exception {
    Path denylist = Files.writeString(directory.resolve("list.deny"), "");
    Path data = directory.resolve("data");
    Map<String, String> keys = Map.of("denylist.files", denylist.toString());
    try (RunningServer server = RunningServer.start(data, keys, 0)) {
      assertEquals(0, server.run("pin", "add", "--replication=-1", CID, REMOVED, DENIED).code());
    }
    Files.writeString(denylist, "/ipfs/" + DENIED + "\n");
    try (RunningServer server = RunningServer.start(data, keys, 2)) {
      String peer = server.run("peer", "ls", "-o", "name").out().lines().findFirst().orElseThrow();
      URI cluster = server.server().clusterUri();
      URI admin = server.server().adminUri();
      start("pin add --wait " + CID, "--host", cluster, 0);
      start("pin add --wait --replication=-1 " + CID, "--host", cluster, 1);
      start("pin update --wait " + CID + " " + OTHER_CID, "--host", cluster, 1);
      start("pin rm --wait " + REMOVED, "--host", cluster, 1);
      start("pin add --wait " + OTHER_CID, "--admin", admin, 0);
      start("peer drain " + peer, "--admin", admin, 0);
      start("peer drain --wait " + peer, "--admin", admin, 2);
      start("peer rebalance", "--admin", admin, 0);
      start("denylist purge --yes", "--admin", admin, 2);

      for (Map.Entry<String, Future<CommandRun>> entry : runs.entrySet()) {
        CommandRun run = entry.getValue().get();
        String description = entry.getKey() + ": " + run;
        assertEquals(ExitCode.FAILED.number(), run.code(), description);
        assertTrue(run.err().contains(": timed out"), description);
      }
    }
  }

  /// Starts a command whose requests are ignored after the first `responses`.
  private void start(String command, String option, URI server, int responses) throws IOException {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    words.addAll(List.of("--wait-timeout=1s", option, "127.0.0.1:" + proxy(server, responses)));
    FutureTask<CommandRun> run =
        new FutureTask<>(() -> CommandRun.of(words.toArray(String[]::new)));
    runs.put(command, run);
    Thread.startVirtualThread(run);
  }

  /// Forwards some connections, each of which has one request. Later ones stay in the backlog.
  private int proxy(URI server, int connections) throws IOException {
    ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    sockets.add(listener);
    Thread.startVirtualThread(
        new FutureTask<>(() -> {
          for (int i = 0; i < connections; i++) {
            Socket client = listener.accept();
            Socket upstream = new Socket(server.getHost(), server.getPort());
            sockets.addAll(List.of(client, upstream));
            copy(client, upstream);
            copy(upstream, client);
          }
          return connections;
        }));
    return listener.getLocalPort();
  }

  private static void copy(Socket from, Socket to) {
    Thread.startVirtualThread(
        new FutureTask<>(() -> from.getInputStream().transferTo(to.getOutputStream())));
  }
}
