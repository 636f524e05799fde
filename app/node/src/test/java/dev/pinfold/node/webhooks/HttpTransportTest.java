package dev.pinfold.node.webhooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.pinfold.base.access.AddressPolicy;
import dev.pinfold.base.access.Network;
import dev.pinfold.base.tls.Authority;
import dev.pinfold.base.tls.PemContext;
import dev.pinfold.feeds.webhooks.Transport.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("feeds")
class HttpTransportTest {

  private static final AddressPolicy LOOPBACK =
      new AddressPolicy(List.of(Network.parse("127.0.0.1")));

  @TempDir Path directory;

  private static Response post(String url, Duration timeout) {
    try (HttpTransport transport = new HttpTransport(LOOPBACK, timeout)) {
      return transport.post(url, Map.of(), "{}").join();
    }
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text);
  }

  private Response postOverTls(Authority.Pair shown) throws IOException {
    HttpsServer server = HttpsServer.create();
    server.setHttpsConfigurator(
        new HttpsConfigurator(
            PemContext.of(
                write("server.pem", shown.certificate()), write("server.key", shown.key()), null)));
    try (Receiver receiver = new Receiver(server)) {
      return post(receiver.url().replace("http:", "https:"), Duration.ofMinutes(2));
    }
  }

  @Test
  void verifiesTheIssuerAndTheNameOfACertificate() throws Exception {
    Instant now = Instant.now();
    Authority trusted = Authority.make(now);
    SSLContext original = SSLContext.getDefault();
    SSLContext.setDefault(PemContext.of(null, null, write("ca.pem", trusted.pair().certificate())));
    try {
      assertEquals(204, postOverTls(trusted.vouch(List.of("127.0.0.1"), now)).status());
      for (Authority.Pair wrong :
          List.of(
              trusted.vouch(List.of("other.example"), now),
              Authority.make(now).vouch(List.of("127.0.0.1"), now))) {
        Response response = postOverTls(wrong);
        assertTrue(response.error().startsWith("TLS failed"), response::toString);
      }
    } finally {
      SSLContext.setDefault(original);
    }
  }

  @Test
  void givesUpOnAReceiverThatDoesNotRespond() throws IOException {
    CompletableFuture<Integer> never = new CompletableFuture<>();
    try (Receiver receiver = new Receiver()) {
      receiver.status = _ -> never.join();
      assertEquals(
          new Response(0, "no response within 1 s", Duration.ZERO),
          post(receiver.url(), Duration.ofSeconds(1)));
    } finally {
      never.complete(204);
    }
  }

  @Test
  void post_firstRequestOnAnInterruptedThread_isSentAndKeepsTheInterrupt() throws IOException {
    try (Receiver receiver = new Receiver();
        HttpTransport transport = new HttpTransport(LOOPBACK, Duration.ofMinutes(2))) {
      Thread.currentThread().interrupt();
      CompletableFuture<Response> response = transport.post(receiver.url(), Map.of(), "{}");
      assertTrue(Thread.interrupted());
      assertEquals(204, response.join().status());
    }
  }

  @Test
  void reportsAnAuthenticationChallengeAsItsStatus() throws IOException {
    try (Receiver receiver = new Receiver()) {
      receiver.status = _ -> 401;
      assertEquals(401, post(receiver.url(), Duration.ofMinutes(2)).status());
    }
  }
}
