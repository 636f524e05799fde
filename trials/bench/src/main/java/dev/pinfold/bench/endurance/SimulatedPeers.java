package dev.pinfold.bench.endurance;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.served.ServerProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// The peers of the loaded pins. They send heartbeats, and finish each pin and unpin immediately.
final class SimulatedPeers implements AutoCloseable {

  private static final Duration HEARTBEAT = Duration.ofSeconds(5);

  /// The time that a daemon needs for a batch of work.
  private static final Duration WORK = Duration.ofMillis(50);

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Future<?>> tasks = new ArrayList<>();

  SimulatedPeers(List<ServerProcess> servers) throws IOException, InterruptedException {
    for (String peer : PinLines.PEERS) {
      try (Client client = Client.admin(servers)) {
        heartbeat(client, peer);
      }
      tasks.add(threads.submit(() -> sendHeartbeats(servers, peer)));
      tasks.add(threads.submit(() -> work(servers, peer)));
    }
  }

  /// Returns the size that the peers report for a CID.
  static long size(String cid) {
    return 1 + (cid.hashCode() & 0xFFFFFF);
  }

  private static void heartbeat(Client client, String peer)
      throws IOException, InterruptedException {
    // The free space is so large that the real peer gets only the pins that name it.
    String status =
        """
        {"name": "simulated", "session": "endurance", "ipfs":
          {"up": true, "peer_id": "%s", "free_bytes": 1000000000000000000, "repo_bytes": 0}}\
        """
            .formatted(peer);
    client.call("PUT", "/v1/peers/" + peer, status);
  }

  private static Void sendHeartbeats(List<ServerProcess> servers, String peer)
      throws IOException, InterruptedException {
    try (Client client = Client.admin(servers)) {
      while (true) {
        Thread.sleep(HEARTBEAT);
        heartbeat(client, peer);
      }
    }
  }

  private static Void work(List<ServerProcess> servers, String peer)
      throws IOException, InterruptedException {
    String path = "/v1/peers/" + peer;
    try (Client client = Client.admin(servers)) {
      while (true) {
        String items = client.call("GET", path + "/work?max=1000&wait_ms=30000", "");
        StringBuilder acknowledgements = new StringBuilder();
        for (String line : items.lines().toList()) {
          acknowledgements.append(acknowledgement(Client.JSON.readTree(line)));
        }
        if (!acknowledgements.isEmpty()) {
          Thread.sleep(WORK);
          client.call("POST", path + "/acks", acknowledgements.toString());
        }
      }
    }
  }

  private static String acknowledgement(JsonNode item) {
    String cid = item.path("cid").asText();
    String state =
        item.path("action").asText().equals("pin")
            ? "\"pinned\",\"size_bytes\":" + size(cid)
            : "\"unpinned\"";
    return "{\"cid\":\""
        + cid
        + "\",\"epoch\":"
        + item.path("epoch")
        + ",\"state\":"
        + state
        + "}\n";
  }

  /// @throws IllegalStateException if a peer has failed
  void verifyRunning() {
    for (Future<?> task : tasks) {
      if (task.state() == Future.State.FAILED) {
        throw new IllegalStateException("a simulated peer failed", task.exceptionNow());
      }
    }
  }

  @Override
  public void close() {
    // An interrupt closes the socket on which a virtual thread waits.
    threads.shutdownNow();
    threads.close();
  }
}
