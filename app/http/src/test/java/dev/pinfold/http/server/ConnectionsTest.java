package dev.pinfold.http.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.http.TestRoutes;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

/// What a listener does when it has as many connections as it may have.
class ConnectionsTest {

  private static final String GET = "GET / HTTP/1.1\r\nHost: x\r\n\r\n";

  private static ListenerConfig threeConnections(ListenerConfig config) {
    return config.with(new ListenerConfig.Limits(4096, 1 << 20, 3));
  }

  private final Semaphore inside = new Semaphore(0);

  private RawClient busy(Served served, String request) throws Exception {
    RawClient client = served.connect().send(request);
    inside.acquire();
    return client;
  }

  private void routes(TestRoutes routes) {
    routes
        .get("/", exchange -> exchange.empty(204))
        .get(
            "/large",
            exchange -> {
              inside.release();
              exchange.json(new byte[30 << 20]);
            })
        .post(
            "/",
            exchange -> {
              inside.release();
              int length = exchange.bytes().length;
              exchange.json(Integer.toString(length).getBytes(UTF_8));
            });
  }

  @Test
  void theLongestIdleOneGivesWay() throws Exception {
    try (Served served = Served.routes(ConnectionsTest::threeConnections, this::routes);
        RawClient longest = served.connect()) {
      assertEquals(204, longest.ask("GET", "/").status());
      // The server marks a connection as idle after the response, which a client cannot observe.
      Thread.sleep(500);
      try (RawClient second = served.connect();
          RawClient third = served.connect()) {
        assertEquals(204, second.ask("GET", "/").status());
        assertEquals(204, third.ask("GET", "/").status());
        try (RawClient fourth = served.connect()) {
          assertEquals(204, fourth.ask("GET", "/").status());
          assertTrue(longest.isClosed());
          assertEquals(204, second.ask("GET", "/").status());
          assertEquals(204, third.ask("GET", "/").status());
        }
      }
    }
  }

  @Test
  void silentOnesKeepNobodyOut() throws Exception {
    List<RawClient> silent = new ArrayList<>();
    try (Served served = Served.routes(ConnectionsTest::threeConnections, this::routes)) {
      for (int i = 0; i < 50; i++) {
        silent.add(served.connect());
      }
      for (int i = 0; i < 5; i++) {
        try (RawClient client = served.connect()) {
          assertEquals(204, client.ask("GET", "/").status());
        }
      }
    } finally {
      for (RawClient client : silent) {
        client.close();
      }
    }
  }

  @Test
  void slowOnesGiveWayWhenNoneIsIdle() throws Exception {
    String slow = "POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 10\r\n\r\n1";
    try (Served served = Served.routes(ConnectionsTest::threeConnections, this::routes);
        RawClient sender = busy(served, slow);
        RawClient _ = busy(served, "GET /large HTTP/1.1\r\nHost: x\r\n\r\n");
        RawClient _ = busy(served, slow);
        RawClient last = busy(served, slow)) {
      try (RawClient client = served.connect()) {
        assertEquals(204, client.ask("GET", "/").status());
      }
      assertTrue(sender.isClosed());
      assertEquals("10", last.send("234567890").answer().text());
    }
  }

  @Test
  void whileAllAreServedANewOneWaits() throws Exception {
    CountDownLatch inside = new CountDownLatch(4);
    CountDownLatch release = new CountDownLatch(1);
    try (Served served =
            Served.routes(
                ConnectionsTest::threeConnections,
                routes ->
                    routes.get(
                        "/",
                        exchange -> {
                          inside.countDown();
                          HttpListenerTest.await(release);
                          exchange.empty(204);
                        }));
        RawClient one = served.connect().send(GET);
        RawClient two = served.connect().send(GET);
        RawClient three = served.connect().send(GET);
        RawClient beyond = served.connect().send(GET)) {
      inside.await();
      try (RawClient waiting = served.connect().send(GET)) {
        waiting.socket().setSoTimeout(300);
        assertThrows(SocketTimeoutException.class, waiting::answer);
        waiting.socket().setSoTimeout(20_000);
        release.countDown();
        for (RawClient client : List.of(one, two, three, beyond, waiting)) {
          assertEquals(204, client.answer().status());
        }
      }
    }
  }
}
