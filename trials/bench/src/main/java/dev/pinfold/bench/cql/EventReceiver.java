package dev.pinfold.bench.cql;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Counts the distinct webhook messages that arrive on a loopback port.
final class EventReceiver implements AutoCloseable {
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final Set<String> ids = ConcurrentHashMap.newKeySet();

  EventReceiver() throws IOException {
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            ids.add(exchange.getRequestHeaders().getFirst("webhook-id"));
            exchange.sendResponseHeaders(204, -1);
          }
        });
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
  }

  int count() {
    return ids.size();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
