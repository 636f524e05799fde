package dev.pinfold.http.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.http.Api;
import dev.pinfold.http.Router;
import dev.pinfold.http.TestRoutes;
import dev.pinfold.http.auth.Authentication;
import dev.pinfold.http.auth.Authenticator;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.error.ErrorShape;
import dev.pinfold.http.limit.RequestsInFlight;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Who has the places among the requests that are worked on.
class PlacesTest {

  private final RequestsInFlight places = new RequestsInFlight(4);
  private final Semaphore inside = new Semaphore(0);
  private final CountDownLatch release = new CountDownLatch(1);
  private final List<RawClient> clients = new ArrayList<>();
  private final Served served =
      Served.api(
          Api.named("test")
              .router(routes())
              .errors(ErrorShape.cluster())
              .authenticator(new Names())
              .sharer("peer")
              .inFlight(places));

  /// Lets everybody in under the name that is given.
  private static final class Names implements Authenticator {
    @Override
    public Authentication authenticate(@Nullable String authorization) {
      return authorization == null
          ? new Authentication.Refused("who are you?", List.of("Bearer"))
          : new Authentication.Granted(new Principal(authorization));
    }

    @Override
    public boolean open() {
      return false;
    }
  }

  private Router routes() {
    return new TestRoutes()
        .get(
            "/work",
            exchange -> {
              inside.release();
              HttpListenerTest.await(release);
              exchange.empty(204);
            })
        .get(
            "/wait",
            exchange -> {
              exchange.waits();
              inside.release();
              HttpListenerTest.await(release);
              exchange.empty(204);
            })
        .get("/", exchange -> exchange.empty(204))
        .get("/peers/{peer}", exchange -> exchange.empty(204))
        .post("/", exchange -> exchange.empty(200 + exchange.bytes().length))
        .openGet("/health", exchange -> exchange.empty(204))
        .build();
  }

  @AfterEach
  void close() throws Exception {
    release.countDown();
    for (RawClient client : clients) {
      client.close();
    }
    served.close();
    assertEquals(0, places.count());
  }

  private RawClient client() throws Exception {
    RawClient client = served.connect();
    clients.add(client);
    return client;
  }

  private RawClient working(String who, String target) throws Exception {
    RawClient client =
        client()
            .send("GET " + target + " HTTP/1.1\r\nHost: x\r\nAuthorization: " + who + "\r\n\r\n");
    inside.acquire();
    return client;
  }

  private RawClient.Answer ask(String who, String target) throws Exception {
    return client().ask("GET", target, "Authorization: " + who);
  }

  @Test
  void oneWhoHasHalfOfThemIsTurnedAwayAndOthersAreNot() throws Exception {
    RawClient first = working("alice", "/work");
    working("alice", "/work");
    RawClient.Answer refused = ask("alice", "/");
    assertEquals(503, refused.status());
    assertEquals("1", refused.header("retry-after"));
    assertEquals(204, ask("bob", "/").status());
    assertEquals(204, ask("alice", "/peers/p").status(), "a peer has a share of its own");
    release.countDown();
    assertEquals(204, first.answer().status());
    assertEquals(204, first.ask("GET", "/", "Authorization: alice").status());
  }

  @Test
  void healthIsToldWhenAllAreTaken() throws Exception {
    working("alice", "/work");
    working("alice", "/work");
    working("bob", "/work");
    working("carol", "/work");
    assertEquals(503, ask("dave", "/").status());
    assertEquals(204, client().ask("GET", "/health").status());
    assertEquals(401, client().ask("GET", "/").status());
  }

  @Test
  void whoWaitsHasNone() throws Exception {
    for (int i = 0; i < 10; i++) {
      working("alice", "/wait");
    }
    assertEquals(204, ask("alice", "/").status());
  }

  @Test
  void aRequestWhoseBodyIsYetToComeHasNone() throws Exception {
    List<RawClient> slow = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      slow.add(
          client()
              .send(
                  "POST / HTTP/1.1\r\nHost: x\r\nAuthorization: alice\r\nContent-Length: 4\r\n\r\n123"));
    }
    for (int i = 0; i < 10; i++) {
      assertEquals(204, ask("alice", "/").status());
    }
    for (RawClient client : slow) {
      assertEquals(204, client.send("4").answer().status());
    }
  }
}
