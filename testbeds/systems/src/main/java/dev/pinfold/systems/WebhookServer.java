package dev.pinfold.systems;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/// An HTTP server on the loopback address that receives webhook requests.
public final class WebhookServer implements AutoCloseable {
  private static final int BACKLOG = 1_024;

  /// Processes a request, and returns the status of the response, which has no body.
  public interface Handler {
    int handle(HttpExchange exchange) throws IOException;
  }

  private final HttpServer server;

  /// Starts a server that handles one request at a time.
  public WebhookServer(Handler handler) throws IOException {
    this(HttpServer.create(), handler);
  }

  /// Starts an unbound server, which may have TLS or an executor.
  public WebhookServer(HttpServer server, Handler handler) throws IOException {
    this.server = server;
    server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), BACKLOG);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(handler.handle(exchange), -1);
          }
        });
    server.start();
  }

  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/hook";
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
