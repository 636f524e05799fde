package dev.pinfold.agent.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.tls.Authority;
import dev.pinfold.base.tls.PemContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An agent and a server whose authority is its operator's own.
final class CoordinatorTlsTest {

  @TempDir Path directory;

  private HttpsServer server;
  private SSLContext trusting;

  @BeforeEach
  void start() throws IOException {
    Authority authority = Authority.make(Instant.now());
    Authority.Pair pair = authority.vouch(List.of("127.0.0.1"), Instant.now());
    trusting = PemContext.of(null, null, write("ca.pem", authority.pair().certificate()));
    InetSocketAddress here = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    server = HttpsServer.create(here, 0);
    server.setHttpsConfigurator(
        new HttpsConfigurator(
            PemContext.of(write("a.pem", pair.certificate()), write("a.key", pair.key()), null)));
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text);
  }

  private List<WorkItem> work(String base, @Nullable SSLContext tls) {
    URI uri = URI.create(base + ":" + server.getAddress().getPort());
    try (HttpCoordinator coordinator = new HttpCoordinator(uri, null, Duration.ofMinutes(1), tls)) {
      return coordinator.work("p", 1, Duration.ZERO);
    }
  }

  private Object cause(String base, @Nullable SSLContext tls) {
    ProblemException failure = assertThrows(ProblemException.class, () -> work(base, tls));
    assertEquals("server_unreachable", failure.problem().code());
    return failure.problem().details().get("cause");
  }

  @Test
  void theServerIsTrusted() {
    assertEquals(List.of(), work("https://127.0.0.1", trusting));
  }

  @Test
  void whatIsWrongIsSaidInWords() {
    assertEquals("its certificate is not signed by a trusted CA", cause("https://127.0.0.1", null));
    assertEquals(
        "its certificate does not match the host name", cause("https://localhost", trusting));
    assertEquals(
        "the server requires TLS; start its address with https://",
        cause("http://127.0.0.1", trusting));
    server.stop(0);
    assertEquals("connection refused", cause("https://127.0.0.1", trusting));
  }
}
