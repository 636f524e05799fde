package dev.pinfold.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.CommandRun;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class ApiClientTest {
  @Test
  void ask_rejectedWith503_repeatsOnlyARequestThatWasNotStarted() throws IOException {
    List<String> bodies = new CopyOnWriteArrayList<>();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          bodies.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
          exchange.getResponseHeaders().set("Retry-After", "1");
          if (bodies.size() == 1) {
            exchange.getResponseHeaders().set("Pinfold-Not-Started", "true");
          }
          exchange.sendResponseHeaders(bodies.size() == 2 ? 200 : 503, 2);
          exchange.getResponseBody().write("{}".getBytes(UTF_8));
          exchange.close();
        });
    server.start();
    try {
      URI base = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
      ApiClient client = new ApiClient(Access.of(Api.ADMIN, base));

      assertEquals("{}", client.ask("POST", "/", "first").toString());
      assertThrows(ProblemException.class, () -> client.ask("POST", "/", "second"));
      assertEquals(List.of("first", "first", "second"), bodies);
    } finally {
      server.stop(0);
    }
  }

  @Test
  void ownerLs_serverReportsNoSize_showsItAsUnknown() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange
                .getResponseBody()
                .write(
                    "{\"owners\":[{\"name\":\"alice\",\"created\":\"2026-01-31T08:00:00Z\"}]}"
                        .getBytes(UTF_8));
          }
        });
    server.start();
    try {
      CommandRun run =
          CommandRun.of(
              "owner", "ls", "--admin", "http://127.0.0.1:" + server.getAddress().getPort());
      assertTrue(run.out().matches("(?s).*alice .* \\? +no limit\\s*"), run::toString);
    } finally {
      server.stop(0);
    }
  }
}
