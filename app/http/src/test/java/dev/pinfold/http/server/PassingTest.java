package dev.pinfold.http.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Operation;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Handler;
import dev.pinfold.http.transport.Header;
import dev.pinfold.http.transport.PassedAnswer;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/// Answers of other servers, as the bytes that arrive, and clients that leave while they wait.
class PassingTest {

  /// An answer of another server that comes in pieces.
  private static final class Foreign implements PassedAnswer {

    private final int status;
    private final List<Header> headers;
    private final Queue<String> pieces;
    private final String streamError;

    Foreign(int status, List<Header> headers, List<String> pieces, String streamError) {
      this.status = status;
      this.headers = headers;
      this.pieces = new ArrayDeque<>(pieces);
      this.streamError = streamError;
    }

    @Override
    public int status() {
      return status;
    }

    @Override
    public List<Header> headers() {
      return headers;
    }

    @Override
    public int read(byte[] into) {
      String piece = pieces.poll();
      if ("cut".equals(piece)) {
        throw new ProblemException(Problem.of(Problem.Kind.UNAVAILABLE, "cut_off", "It is gone."));
      }
      if (piece == null) {
        return -1;
      }
      byte[] bytes = piece.getBytes(UTF_8);
      System.arraycopy(bytes, 0, into, 0, bytes.length);
      return bytes.length;
    }

    @Override
    public String streamError() {
      return streamError;
    }
  }

  private static Served passing(
      int status, List<Header> headers, List<String> pieces, String streamError) {
    return Served.routes(
        routes ->
            routes.otherwise(
                exchange -> exchange.pass(new Foreign(status, headers, pieces, streamError))));
  }

  @Test
  void aStreamKeepsItsHeadersAndItsTrailer() throws Exception {
    List<Header> headers =
        List.of(
            new Header("Content-Type", "text/plain"),
            new Header("Vary", "Origin"),
            new Header("Vary", "Accept"),
            new Header("Date", "Mon, 21 Dec 2026 08:37:13 GMT"),
            new Header("Transfer-Encoding", "chunked"),
            new Header("Connection", "close"));
    try (Served served = passing(200, headers, List.of("one ", "two"), "no space left");
        RawClient client = served.connect()) {
      RawClient.Answer answer = client.ask("PURGE", "/a//b/?c");
      assertEquals("one two", answer.text());
      assertEquals("text/plain", answer.header("content-type"));
      assertEquals("Origin | Accept", answer.header("vary"));
      assertEquals("Mon, 21 Dec 2026 08:37:13 GMT", answer.header("date"));
      assertNull(answer.header("connection"));
      assertEquals("no space left", answer.trailer("x-stream-error"));
      assertEquals(200, client.ask("GET", "/").status());
    }
  }

  @Test
  void anAnswerOfKnownLengthHasNoTrailer() throws Exception {
    List<Header> headers = List.of(new Header("Content-Length", "7"));
    try (Served served = passing(403, headers, List.of("one two"), "");
        RawClient client = served.connect()) {
      RawClient.Answer answer = client.ask("GET", "/");
      assertEquals(403, answer.status());
      assertEquals("one two", answer.text());
      assertNull(answer.header("trailer"));
      assertEquals("7", client.ask("HEAD", "/").header("content-length"));
      assertEquals(403, client.ask("GET", "/").status());
    }
  }

  @Test
  void whatBreaksOffDoesNotLookWhole() throws Exception {
    try (Served served = passing(200, List.of(), List.of("one", "cut"), "");
        RawClient client = served.connect()) {
      assertThrows(IOException.class, () -> client.ask("GET", "/"));
    }
  }

  @Test
  void aClientThatLeavesWhileItWaitsIsMissed() throws Exception {
    CountDownLatch waiting = new CountDownLatch(1);
    CountDownLatch missed = new CountDownLatch(1);
    try (Served served =
        Served.routes(
            routes ->
                routes.otherwise(
                    exchange -> {
                      waiting.countDown();
                      awaitGone(exchange);
                      missed.countDown();
                      exchange.empty(200);
                    }))) {
      try (RawClient client = served.connect()) {
        client.send("GET / HTTP/1.1\r\nHost: test\r\n\r\n");
        waiting.await();
      }
      missed.await();
    }
  }

  @Test
  void aReadIsCancelledWhenItsClientDisconnects() throws Exception {
    CountDownLatch working = new CountDownLatch(1);
    CountDownLatch stopped = new CountDownLatch(1);
    Handler endless =
        _ -> {
          working.countDown();
          try {
            while (true) {
              Operation.check();
              LockSupport.parkNanos(1_000_000);
            }
          } finally {
            stopped.countDown();
          }
        };
    try (Served served = Served.routes(routes -> routes.get("/", endless))) {
      try (RawClient client = served.connect()) {
        client.send("GET / HTTP/1.1\r\nHost: test\r\n\r\n");
        working.await();
      }
      assertTrue(stopped.await(1, TimeUnit.MINUTES));
    }
  }

  private static void awaitGone(Exchange exchange) {
    while (!exchange.clientGone()) {
      Thread.onSpinWait();
    }
  }

  /// To look for the end of the connection takes bytes of the next request from it.
  @Test
  void aRequestThatIsSentAheadIsNotLost() throws Exception {
    CountDownLatch sent = new CountDownLatch(1);
    try (Served served =
            Served.routes(
                routes ->
                    routes
                        .get("/next", exchange -> exchange.empty(204))
                        .otherwise(
                            exchange -> {
                              await(sent);
                              int looks = 0;
                              while (looks < 1_000 && !exchange.clientGone()) {
                                looks++;
                              }
                              exchange.json(Integer.toString(looks).getBytes(UTF_8));
                            }));
        RawClient client = served.connect()) {
      client.send("POST / HTTP/1.1\r\nHost: test\r\nContent-Length: 0\r\n\r\n");
      client.send("GET /next HTTP/1.1\r\nHost: test\r\n");
      sent.countDown();
      client.send("X-More: yes\r\n\r\n");
      assertEquals("1000", client.answer().text());
      assertEquals(204, client.answer().status());
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
