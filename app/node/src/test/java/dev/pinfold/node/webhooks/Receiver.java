package dev.pinfold.node.webhooks;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.pinfold.feeds.RowJson;
import dev.pinfold.systems.WebhookServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.function.ToIntFunction;

/// An HTTP server on the loopback address that records webhook requests.
final class Receiver implements AutoCloseable {

  record Received(Map<String, List<String>> headers, String body) {
    String id() {
      return headers.get("webhook-id").getFirst();
    }

    String type() {
      return json().path("type").asText();
    }

    JsonNode json() {
      return RowJson.read(body.getBytes(StandardCharsets.UTF_8), JsonNode.class);
    }
  }

  final List<Received> received = new CopyOnWriteArrayList<>();
  final Map<String, String> responseHeaders = new ConcurrentHashMap<>();
  volatile ToIntFunction<Received> status = _ -> 204;
  private final WebhookServer server;

  Receiver() throws IOException {
    this(HttpServer.create());
  }

  /// @param server not yet bound
  Receiver(HttpServer server) throws IOException {
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    this.server = new WebhookServer(server, this::handle);
  }

  private int handle(HttpExchange exchange) throws IOException {
    Map<String, List<String>> headers = new HashMap<>();
    exchange
        .getRequestHeaders()
        .forEach((name, values) -> headers.put(name.toLowerCase(Locale.ROOT), values));
    Received request =
        new Received(
            headers, new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
    ToIntFunction<Received> decide = status;
    received.add(request);
    responseHeaders.forEach(exchange.getResponseHeaders()::add);
    return decide.applyAsInt(request);
  }

  String url() {
    return server.url();
  }

  List<Received> ofType(String type) {
    return received.stream().filter(each -> each.type().equals(type)).toList();
  }

  @Override
  public void close() {
    server.close();
  }
}
