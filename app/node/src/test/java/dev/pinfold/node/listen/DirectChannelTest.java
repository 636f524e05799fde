package dev.pinfold.node.listen;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.http.Request;
import dev.pinfold.content.http.Response;
import dev.pinfold.http.Access;
import dev.pinfold.http.Api;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.ForwardingPolicy;
import dev.pinfold.http.Routes;
import dev.pinfold.http.WhenEmpty;
import dev.pinfold.http.auth.OpenAccess;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.error.ErrorShape;
import dev.pinfold.http.limit.BodyLimit;
import dev.pinfold.node.config.NodeConfig;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class DirectChannelTest {
  private final CountDownLatch stopped = new CountDownLatch(1);

  private final Routes<DirectChannelTest> routes =
      new Routes<DirectChannelTest>()
          .add("POST /echo", Access.PIN, ForwardingPolicy.ONCE, BodyLimit.STREAM, _ -> this::echo)
          .add("GET /broken", Access.READ, ForwardingPolicy.ONCE, _ -> this::failLate)
          .add("GET /poll", Access.READ, ForwardingPolicy.ONCE, _ -> this::block);

  @AutoClose
  private final DirectChannel channel =
      new DirectChannel(
          Api.named("admin")
              .router(routes.bind(this))
              .errors(ErrorShape.cluster())
              .authenticator(new OpenAccess(new Principal("operator")))
              .build(),
          NodeConfig.read(null, Map.of(), Map.of()).limits(),
          () -> null);

  private void echo(Exchange exchange) {
    try {
      exchange.answer(200, "application/octet-stream", exchange.body().readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void failLate(Exchange exchange) {
    exchange.stream(
        "text/plain",
        WhenEmpty.EMPTY_BODY,
        sink -> {
          sink.item("first\n".getBytes(UTF_8));
          throw new ProblemException(
              Problem.of(Problem.Kind.UNAVAILABLE, ErrorCodes.STORE_TIMEOUT, "too slow"));
        });
  }

  private void block(Exchange exchange) {
    assertThrows(InterruptedException.class, () -> Thread.sleep(Duration.ofHours(1)));
    stopped.countDown();
    exchange.empty(204);
  }

  private Response send(Request request) throws IOException {
    return channel.send(request, Deadline.in(Duration.ofMinutes(1)));
  }

  @Test
  void send_streamedBody_arrivesWhole() throws IOException {
    byte[] content = new byte[3_000_000];
    new Random(1).nextBytes(content);
    try (Response response =
        send(new Request("POST", "/echo?a=b").body(new ByteArrayInputStream(content), -1))) {
      assertEquals(200, response.status());
      assertEquals("3000000", response.header("Content-Length"));
      assertArrayEquals(content, response.readAllBytes());
    }
  }

  @Test
  void send_bodyFails_throwsItsFailure() throws IOException {
    InputStream closed = InputStream.nullInputStream();
    closed.close();
    Request request = new Request("POST", "/echo").body(closed, -1);
    assertEquals(
        "Stream closed", assertThrows(IOException.class, () -> send(request)).getMessage());
  }

  @Test
  void send_responseFailsAfterItsStart_throws() {
    assertThrows(IOException.class, () -> send(new Request("GET", "/broken")));
  }

  @Test
  void send_deadlinePasses_stopsTheHandler() throws InterruptedException {
    assertThrows(
        SocketTimeoutException.class,
        () -> channel.send(new Request("GET", "/poll"), Deadline.in(Duration.ofMillis(50))));
    assertTrue(stopped.await(1, TimeUnit.MINUTES));
  }

  @Test
  void send_afterClose_throws() {
    channel.close();
    assertThrows(IOException.class, () -> send(new Request("GET", "/poll")));
  }
}
