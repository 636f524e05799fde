package dev.pinfold.bench.endurance;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import dev.pinfold.bench.served.harness.Client;
import dev.pinfold.systems.WebhookServer;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/// Receives webhook events, and tracks those that are still expected.
///
/// Thread-safe.
final class WebhookReceiver implements AutoCloseable {

  private record Event(String type, String cid) {}

  private final WebhookServer server;

  /// The time from which each event is due, in epoch milliseconds.
  private final Map<Event, Long> expected = new ConcurrentHashMap<>();

  private final LongAdder gaps = new LongAdder();

  WebhookReceiver() throws IOException {
    server = new WebhookServer(this::handle);
  }

  String url() {
    return server.url();
  }

  /// Call this before sending the request, because the event can arrive before the response.
  void expect(String type, String cid, long dueMillis) {
    expected.put(new Event(type, cid), dueMillis);
  }

  void forget(String type, String cid) {
    expected.remove(new Event(type, cid));
  }

  private int handle(HttpExchange exchange) throws IOException {
    JsonNode event = Client.JSON.readTree(exchange.getRequestBody().readAllBytes());
    String type = event.path("type").asText();
    String cid = event.path("data").path("cid").asText();
    forget(type, cid);
    switch (type) {
      // The server does not report a status of a request that has been removed meanwhile.
      case "pin.removed", "pin.expired" -> forget("pin.pinned", cid);
      case "webhook.events_missed" -> gaps.increment();
      default -> {}
    }
    return 204;
  }

  /// Returns the number of events that are due and have not arrived.
  long overdue() {
    long now = System.currentTimeMillis();
    return expected.values().stream().filter(due -> due <= now).count();
  }

  /// Returns how often the server has announced that events were lost.
  long gaps() {
    return gaps.sum();
  }

  @Override
  public void close() {
    server.close();
  }
}
