package dev.pinfold.bench.served;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;

/// Simulated agents that report each assignment as pinned immediately.
final class InstantAgents implements AutoCloseable {

  private static final JsonMapper JSON = new JsonMapper();

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Future<?>> agents = new ArrayList<>();
  private final LongAdder assignments = new LongAdder();
  private volatile boolean closed;

  /// @param peers the ids of registered peers
  InstantAgents(ServerProcess server, List<String> peers) {
    peers.forEach(peer -> agents.add(threads.submit(() -> work(server.adminPort(), peer))));
  }

  /// Returns the number of acknowledged assignments.
  long assignments() {
    for (Future<?> agent : agents) {
      if (agent.state() == Future.State.FAILED) {
        throw new IllegalStateException("an agent failed", agent.exceptionNow());
      }
    }
    return assignments.sum();
  }

  private boolean work(int port, String peer) throws IOException {
    String path = "/v1/peers/" + peer;
    try (RawHttp http = new RawHttp(port)) {
      while (!closed) {
        List<String> items =
            http.ask("GET", path + "/work?wait_ms=30000", "", "").orThrow().lines().toList();
        StringBuilder acknowledgements = new StringBuilder();
        for (String line : items) {
          JsonNode item = JSON.readTree(line);
          acknowledgements.append(
              "{\"cid\":%s,\"epoch\":%s,\"state\":\"pinned\"}\n"
                  .formatted(item.get("cid"), item.get("epoch")));
        }
        if (!items.isEmpty()) {
          http.ask("POST", path + "/acks", "", acknowledgements.toString()).orThrow();
          assignments.add(items.size());
        }
      }
    }
    return true;
  }

  @Override
  public void close() {
    closed = true;
    // An interrupt closes the socket on which a virtual thread waits.
    threads.shutdownNow();
    threads.close();
  }
}
