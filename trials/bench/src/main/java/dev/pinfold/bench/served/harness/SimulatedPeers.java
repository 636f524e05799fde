package dev.pinfold.bench.served.harness;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.bench.PinLines;
import dev.pinfold.pins.service.ServiceSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Peers without daemons. They send heartbeats, and optionally acknowledge their pins and unpins.
public final class SimulatedPeers implements AutoCloseable {

  private static final String SIMULATED = "simulated";
  private static final Duration HEARTBEAT = Duration.ofSeconds(5);

  private final List<ServerProcess> servers;
  private final List<String> ids;
  private final String kind;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Future<?>> tasks = new ArrayList<>();
  private final Map<String, JsonNode> confirmations = new ConcurrentHashMap<>();

  private SimulatedPeers(
      List<ServerProcess> servers, List<String> ids, String kind, Duration heartbeat)
      throws IOException, InterruptedException {
    this.servers = servers;
    this.ids = ids;
    this.kind = kind;
    sendHeartbeats();
    tasks.add(threads.submit(() -> keepAlive(heartbeat)));
  }

  /// Starts the peers of [PinLines]. Their assignments stay queued.
  public static SimulatedPeers idle(ServerProcess server) throws IOException, InterruptedException {
    return idle(server, PinLines.PEERS);
  }

  /// Starts the peers of [PinLines], which send heartbeats only as often as agents do by default.
  public static SimulatedPeers resting(ServerProcess server)
      throws IOException, InterruptedException {
    return new SimulatedPeers(
        List.of(server), PinLines.PEERS, SIMULATED, ServiceSettings.DEFAULT.heartbeat());
  }

  /// Starts peers that only send heartbeats.
  public static SimulatedPeers idle(ServerProcess server, List<String> ids)
      throws IOException, InterruptedException {
    return idle(server, ids, SIMULATED);
  }

  /// Starts idle peers with the given value of the tag `kind`.
  public static SimulatedPeers idle(ServerProcess server, List<String> ids, String kind)
      throws IOException, InterruptedException {
    return new SimulatedPeers(List.of(server), ids, kind, HEARTBEAT);
  }

  /// Starts peers that finish their assignments.
  ///
  /// @param batchTime the time that a peer needs for a batch of assignments
  public static SimulatedPeers working(
      List<ServerProcess> servers, List<String> ids, Duration batchTime)
      throws IOException, InterruptedException {
    SimulatedPeers peers = new SimulatedPeers(servers, ids, SIMULATED, HEARTBEAT);
    ids.forEach(id -> peers.tasks.add(peers.threads.submit(() -> peers.work(id, batchTime))));
    return peers;
  }

  /// Returns the size that the peers report for a CID.
  public static long size(String cid) {
    return 1 + (cid.hashCode() & 0xFFFFFF);
  }

  private void sendHeartbeats() throws IOException, InterruptedException {
    try (Client client = Client.admin(servers)) {
      for (String peer : ids) {
        JsonNode last = confirmations.getOrDefault(peer, Client.JSON.missingNode());
        // The free space is so large that a real peer gets only the pins that name it.
        String status =
            """
            {"name": "simulated", "session": "bench", "confirmation": {"id": %d, "synced": %d},
             "tags": {"kind": "%s"}, "ipfs":
              {"up": true, "peer_id": "%s", "free_bytes": 1000000000000000, "repo_bytes": 0}}\
            """
                .formatted(last.path("id").asLong(), last.path("time").asLong(), kind, peer);
        String response = client.call("PUT", "/v1/peers/" + peer, status);
        confirmations.put(peer, Client.JSON.readTree(response).path("confirmation"));
      }
    }
  }

  private Void keepAlive(Duration heartbeat) throws IOException, InterruptedException {
    while (true) {
      Thread.sleep(heartbeat);
      sendHeartbeats();
    }
  }

  private Void work(String peer, Duration batchTime) throws IOException, InterruptedException {
    String path = "/v1/peers/" + peer;
    try (Client client = Client.admin(servers)) {
      while (true) {
        List<String> items =
            client
                .call("GET", path + "/work?max=1000&per_group=256&wait_ms=30000", "")
                .lines()
                .toList();
        StringBuilder acknowledgements = new StringBuilder();
        for (String item : items) {
          acknowledgements.append(acknowledgement(Client.JSON.readTree(item)));
        }
        if (!items.isEmpty()) {
          Thread.sleep(batchTime);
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
    return "{\"cid\":\"%s\",\"epoch\":%s,\"state\":%s}\n".formatted(cid, item.path("epoch"), state);
  }

  /// Throws an [IllegalStateException] if a peer has failed.
  public void verifyRunning() {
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
