package dev.pinfold.acceptance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/// An HTTP server on the loopback address that records the webhook events that it accepts.
final class WebhookReceiver implements AutoCloseable {

  /// The option of `pinfold serve --set` that lets a server reach a receiver.
  static final String ALLOWED = "webhooks.allowed-networks=127.0.0.1";

  private static final JsonMapper JSON = new JsonMapper();

  private final HttpServer server;
  private final List<JsonNode> accepted = new CopyOnWriteArrayList<>();
  private volatile int status = 204;

  WebhookReceiver() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      JsonNode event = JSON.readTree(exchange.getRequestBody());
      int response = status;
      if (response == 204) {
        accepted.add(event);
      }
      exchange.sendResponseHeaders(response, -1);
    }
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/hook";
  }

  /// Creates a webhook for this receiver, and returns its path in the admin API.
  String subscribe(Http admin, String owner) throws IOException, InterruptedException {
    String path = "/v1/owners/" + owner + "/webhooks";
    return path
        + "/"
        + admin.post(path, "{\"url\":\"" + url() + "\"}").expect(201).json().path("id").asText();
  }

  /// Accepts events from now on, or fails them with status 500.
  void accept(boolean accepting) {
    status = accepting ? 204 : 500;
  }

  /// Returns the `data` of the accepted events of a type, including duplicates.
  List<JsonNode> events(String type) {
    return accepted.stream()
        .filter(event -> event.path("type").asText().equals(type))
        .map(event -> event.path("data"))
        .toList();
  }

  Set<String> cids(String type) {
    return events(type).stream().map(data -> data.path("cid").asText()).collect(Collectors.toSet());
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
