package dev.pinfold.http.proxy;

import static dev.pinfold.http.cluster.TestCluster.cid;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.pinfold.http.MemoryTransport;
import dev.pinfold.http.cluster.KuboFixture;
import dev.pinfold.http.cluster.Multipart;
import dev.pinfold.model.Cid;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Forwarding to Kubo, and which web pages may use the proxy.
class ForwarderTest extends KuboFixture {

  private static final Cid ONE = cid("one");
  private static final String PIN = "/api/v0/pin/add?arg=" + ONE;

  @TempDir Path directory;
  private TestProxy proxy;

  @BeforeEach
  void open() {
    proxy = new TestProxy(directory.resolve("store"), kubo.api(), true);
    proxy.cluster.live("peer-1", "ipfs-1");
  }

  @AfterEach
  void close() {
    proxy.close();
  }

  private MemoryTransport ask(String method, String target, String... headers) {
    return proxy.send(new MemoryTransport(method, target, headers));
  }

  @Test
  void otherCommandsAreForwardedWithTheirTrailer() throws IOException {
    String cid = kubo.add("content".getBytes(UTF_8));
    MemoryTransport response = ask("POST", "/api/v0/cat?arg=%2Fipfs%2F" + cid + "&length=3");
    assertEquals("con", response.body());
    assertEquals("3", response.headers().get("X-Content-Length"));

    response = proxy.upload("add?pin=false&to-files=/missing/a", Multipart.of("content"));
    assertTrue(String.valueOf(response.trailer()).contains("does not exist"));
  }

  /// Kubo does not show which headers it receives, so a plain HTTP server echoes them.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void hopByHopHeadersAndUnwantedCredentialsAreDropped(boolean authorizing) throws IOException {
    HttpServer echo =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    echo.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().add("Connection", "close");
            exchange.sendResponseHeaders(200, 0);
            exchange
                .getResponseBody()
                .write(new TreeMap<>(exchange.getRequestHeaders()).toString().getBytes(UTF_8));
          }
        });
    echo.start();
    String host = "127.0.0.1:" + echo.getAddress().getPort();
    try (TestProxy other =
        new TestProxy(directory.resolve("other"), URI.create("http://" + host), authorizing)) {
      MemoryTransport response =
          other.send(
              new MemoryTransport("POST", "/api/v0/id")
                  .with("X-Own", "1")
                  .with("Connection", "X-Hop")
                  .with("X-Hop", "2")
                  .with("Host", "127.0.0.1:9095")
                  .with("Referer", "http://127.0.0.1:9095/ipfs/bafy/?a=b")
                  .with("Authorization", "Bearer t"));
      String seen = response.body();
      assertTrue(seen.contains("X-own=[1]") && seen.contains("Host=[" + host + "]"), seen);
      assertTrue(seen.contains("Referer=[http://" + host + "/ipfs/bafy/?a=b]"), seen);
      assertFalse(seen.contains("X-hop"), seen);
      assertEquals(authorizing, seen.contains("Authorization=[Bearer t]"), seen);
      assertNull(response.headers().get("Connection"));
    } finally {
      echo.stop(0);
    }
  }

  /// A link or an image on a web page must not be able to pin.
  @ParameterizedTest
  @CsvSource({"GET,405", "PUT,405", "HEAD,405", "OPTIONS,204"})
  void otherMethodsAreForwarded(String method, int status) {
    assertEquals(status, ask(method, PIN).status());
    assertEquals(Set.of(), proxy.pinned());
  }

  @Test
  void preflightRequestsAreForwarded() {
    String own = kubo.api().toString();
    MemoryTransport response =
        ask("OPTIONS", PIN, "Origin", own, "Access-Control-Request-Method", "POST");
    assertEquals(own, response.headers().get("Access-Control-Allow-Origin"));
  }

  /// These requests need no credentials, and the daemon would respond as it does to `GET`.
  @ParameterizedTest
  @ValueSource(strings = {"/debug/vars", "/debug/stack", "/api/v0/../../debug/vars"})
  void optionsRequest_outsideTheCommands_isNotForwarded(String path) {
    assertEquals(204, ask("OPTIONS", path).status());
  }

  // ---- browsers

  @ParameterizedTest
  @CsvSource({
    "Origin,https://example.org",
    // Another program on this machine.
    "Origin,http://127.0.0.1:8080",
    // A DNS name that points to this machine.
    "Origin,http://rebound.example.org:9095",
    // A browser that hides its page.
    "User-Agent,Mozilla/5.0",
  })
  void pageThatTheDaemonRejectsCannotPin(String header, String value) {
    String host = value.contains("rebound") ? "rebound.example.org:9095" : "127.0.0.1:9095";
    MemoryTransport response = ask("POST", PIN, header, value, "Host", host);
    assertEquals(403, response.status());
    assertEquals("403 - Forbidden", response.body().strip());
    assertEquals(Set.of(), proxy.pinned());
  }

  @ParameterizedTest
  @CsvSource({
    "daemon,127.0.0.1:9095",
    "http://127.0.0.1:9095,127.0.0.1:9095",
    "https://localhost:9095,localhost:9095",
  })
  void pagesOfTheDaemonCanPin(String page, String host) {
    String own = kubo.api().toString();
    MemoryTransport response =
        ask("POST", PIN, "Origin", page.equals("daemon") ? own : page, "Host", host);
    assertEquals(200, response.status(), response::body);
    assertEquals(own, response.headers().get("Access-Control-Allow-Origin"));
    assertFalse(response.headers().containsKey("Server"));
    assertEquals(Set.of(ONE), proxy.pinned());
  }
}
