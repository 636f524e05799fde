package dev.pinfold.bench.served.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.bench.served.harness.Client;
import dev.pinfold.bench.served.harness.ServerProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;

/// A peer of protocol version 3 without a daemon. It keeps its own count of the pins of [FleetData]
/// that it stores and has received, by which the benchmark judges the server.
final class SimulatedHost implements AutoCloseable {
  private static final Duration TRANSFER_TIME = Duration.ofMillis(50);

  private final int number;
  private final long capacity;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Future<?>> tasks = new ArrayList<>();
  private final Semaphore heartbeatRequested = new Semaphore(0);
  private final LongAdder storedPins = new LongAdder();
  private final LongAdder storedBytes = new LongAdder();
  private final LongAdder receivedPins = new LongAdder();
  private final LongAdder receivedBytes = new LongAdder();

  SimulatedHost(int number, long capacity) {
    this.number = number;
    this.capacity = capacity;
  }

  String path() {
    return "/v1/peers/" + FleetData.id(number);
  }

  /// Counts a replica as added if `sign` is 1, or as removed if it is -1.
  void count(long bytes, int sign) {
    storedPins.add(sign);
    storedBytes.add(sign * bytes);
  }

  long storedPins() {
    return storedPins.sum();
  }

  long storedBytes() {
    return storedBytes.sum();
  }

  long receivedPins() {
    return receivedPins.sum();
  }

  long receivedBytes() {
    return receivedBytes.sum();
  }

  void start(ServerProcess server) throws IOException, InterruptedException {
    Client client = Client.admin(List.of(server));
    ObjectNode confirmed = Client.JSON.createObjectNode();
    confirmed
        .putObject("confirmation")
        .put("id", FleetData.JOINED.toEpochMilli())
        .put("time", System.currentTimeMillis());
    JsonNode first = heartbeat(client, confirmed);
    tasks.add(threads.submit(() -> sendHeartbeats(client, first)));
    tasks.add(threads.submit(() -> work(server)));
  }

  private Void sendHeartbeats(Client client, JsonNode first)
      throws IOException, InterruptedException {
    try (client) {
      SplittableRandom jitter = new SplittableRandom(number);
      JsonNode response = first;
      while (true) {
        response = heartbeat(client, response);
        long millis = (long) (response.path("interval_ms").asLong() * jitter.nextDouble(0.9, 1.1));
        if (heartbeatRequested.tryAcquire(millis, TimeUnit.MILLISECONDS)) {
          heartbeatRequested.drainPermits();
        }
      }
    }
  }

  private JsonNode heartbeat(Client client, JsonNode previous)
      throws IOException, InterruptedException {
    String body =
        """
        {"session": "%s", "tags": {"rack": "%s"},
         "ipfs": {"up": true, "peer_id": "%s", "free_bytes": %d, "repo_bytes": %d},
         "swarm": {"version": "%s", "connected": []},
         "confirmation": {"generation": 0, "id": %d, "synced": %d}}
        """
            .formatted(
                FleetData.SESSION,
                FleetData.rack(number),
                FleetData.id(number),
                Math.max(0, capacity - storedBytes()),
                storedBytes(),
                previous.at("/swarm/version").asText(),
                previous.at("/confirmation/id").asLong(),
                previous.at("/confirmation/time").asLong());
    JsonNode response = Client.JSON.readTree(client.call("PUT", path(), body));
    String checked =
        response
            .path("check")
            .propertyStream()
            .map(check -> "{\"cid\":\"" + check.getKey() + "\",\"held\":true}\n")
            .collect(Collectors.joining());
    if (!checked.isEmpty()) {
      client.call("POST", path() + "/drift", checked);
    }
    return response;
  }

  private Void work(ServerProcess server) throws IOException, InterruptedException {
    try (Client client = Client.admin(List.of(server))) {
      while (true) {
        String items =
            client.call("GET", path() + "/work?max=1000&per_group=256&wait_ms=30000", "");
        StringBuilder acknowledgements = new StringBuilder();
        for (String item : items.lines().toList()) {
          acknowledgements.append(perform(Client.JSON.readTree(item)));
        }
        if (acknowledgements.isEmpty()) {
          heartbeatRequested.release();
        } else {
          Thread.sleep(TRANSFER_TIME);
          client.call("POST", path() + "/acks", acknowledgements.toString());
        }
      }
    }
  }

  /// Counts a work item, and returns its acknowledgement.
  private String perform(JsonNode item) {
    String cid = item.path("cid").asText();
    boolean pin = item.path("action").asText().equals("pin");
    long bytes = FleetData.size(cid);
    if (FleetData.contains(cid)) {
      count(bytes, pin ? 1 : -1);
      if (pin) {
        receivedPins.increment();
        receivedBytes.add(bytes);
      }
    }
    String state = pin ? "\"pinned\",\"size_bytes\":" + bytes : "\"unpinned\"";
    return "{\"cid\":\""
        + cid
        + "\",\"epoch\":"
        + item.path("epoch").asLong()
        + ",\"state\":"
        + state
        + "}\n";
  }

  /// Throws an [IllegalStateException] if a request has failed.
  void verifyRunning() {
    for (Future<?> task : tasks) {
      if (task.state() == Future.State.FAILED) {
        throw new IllegalStateException(FleetData.id(number) + " failed", task.exceptionNow());
      }
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    threads.close();
  }
}
