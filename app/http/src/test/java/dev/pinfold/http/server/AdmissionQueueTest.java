package dev.pinfold.http.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.http.Access;
import dev.pinfold.http.ForwardingPolicy;
import dev.pinfold.http.Handler;
import dev.pinfold.http.Routes;
import dev.pinfold.http.limit.AdmissionQueue;
import dev.pinfold.http.limit.BodyLimit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Each test starts with saturated processors, and with as many requests as never wait.
class AdmissionQueueTest {
  private static final Duration SHORT = Duration.ofNanos(1);
  private static final int PROCESSORS = 2;
  private static final int GUARANTEED = PROCESSORS * AdmissionQueue.RUNNING_PER_PROCESSOR;

  private final AtomicLong runnable = new AtomicLong(100);
  private final AtomicLong nanos = new AtomicLong();
  private final AdmissionQueue queue = new AdmissionQueue(PROCESSORS, runnable::get, nanos::get);
  private final BlockingQueue<String> results = new LinkedBlockingQueue<>();

  @BeforeEach
  void fill() {
    for (int i = 0; i < AdmissionQueue.UNQUEUED_MAX; i++) {
      assertTrue(queue.enter("alice", SHORT));
    }
  }

  @AfterEach
  void drain() {
    runnable.set(0);
  }

  private Thread enqueue(String caller) throws InterruptedException {
    int before = queue.waiting();
    Thread thread =
        Thread.startVirtualThread(
            () -> results.add(queue.enter(caller, SHORT) ? caller : "rejected"));
    awaitWaiting(before + 1);
    return thread;
  }

  private void awaitWaiting(int count) throws InterruptedException {
    while (queue.waiting() != count) {
      assertEquals(List.of(), List.copyOf(results));
      Thread.sleep(1);
    }
  }

  private String startedAfter(Duration time) throws InterruptedException {
    nanos.addAndGet(time.toNanos());
    return results.take();
  }

  private void sustainOverload() throws InterruptedException {
    enqueue("alice");
    assertEquals("alice", startedAfter(AdmissionQueue.BURST));
  }

  @Test
  void enter_inABurst_waitsAndAlternatesBetweenCallers() throws InterruptedException {
    for (String caller : List.of("alice", "alice", "alice", "bob", "bob", "carol")) {
      enqueue(caller);
    }
    for (String caller : List.of("alice", "bob", "carol", "alice", "bob", "alice")) {
      assertEquals(caller, startedAfter(AdmissionQueue.STALL_MAX));
    }
  }

  @Test
  void enter_inAnOverloadByAnotherCaller_waitsForItsTurn() throws InterruptedException {
    sustainOverload();
    enqueue("bob");
    assertFalse(queue.enter("alice", AdmissionQueue.STALL_MAX));

    assertEquals("bob", startedAfter(AdmissionQueue.STALL_MAX));
  }

  @Test
  void enter_withOneRequestDuringTheRecovery_waitsForItsTurn() throws InterruptedException {
    sustainOverload();
    for (int i = 0; i < AdmissionQueue.UNQUEUED_MAX; i++) {
      queue.leave("alice");
    }
    for (int i = 1; i < GUARANTEED; i++) {
      assertTrue(queue.enter("caller " + i, SHORT));
    }
    enqueue("bob");
    assertFalse(queue.enter("alice", AdmissionQueue.STALL_MAX));

    assertEquals("bob", startedAfter(AdmissionQueue.STALL_MAX));
  }

  @Test
  void enter_whileRejectionsSaturateTheProcessors_keepsTheGuaranteedNumberRunning()
      throws InterruptedException {
    sustainOverload();
    for (int i = 0; i <= AdmissionQueue.UNQUEUED_MAX; i++) {
      queue.leave("alice");
    }
    for (int i = 0; i < GUARANTEED; i++) {
      assertTrue(queue.enter("alice", SHORT));
    }
    assertFalse(queue.enter("alice", SHORT));
  }

  @Test
  void enter_whileRequestsOnlyWaitForTheStore_isUnlimited() throws InterruptedException {
    sustainOverload();
    runnable.set(1);
    for (int i = 0; i < 1_000; i++) {
      assertTrue(queue.enter("alice", SHORT));
    }
  }

  @Test
  void enter_afterAnOverload_isRejectedOnlyUntilTheRecovery() throws InterruptedException {
    sustainOverload();
    for (int i = 0; i < 10; i++) {
      queue.leave("alice");
    }
    assertFalse(queue.enter("alice", SHORT));

    nanos.addAndGet(AdmissionQueue.RECOVERY.toNanos());
    for (int i = 0; i < 9; i++) {
      assertTrue(queue.enter("alice", SHORT));
    }
  }

  @Test
  void enter_burstAfterManySlowRequestsOnIdleProcessors_isNotRejected()
      throws InterruptedException {
    runnable.set(0);
    for (int i = 0; i < 3; i++) {
      nanos.addAndGet(AdmissionQueue.BURST.toNanos());
      assertTrue(queue.enter("alice", SHORT));
    }
    runnable.set(100);
    enqueue("bob");

    assertEquals("bob", startedAfter(AdmissionQueue.STALL_MAX));
  }

  @Test
  void enter_interrupted_leavesTheQueue() throws InterruptedException {
    enqueue("bob").interrupt();

    assertEquals("rejected", results.take());
    assertEquals(0, queue.waiting());
  }

  @Test
  void enter_withTheRealScheduler_startsABurstCompletely() {
    AdmissionQueue real = new AdmissionQueue();
    for (int i = 0; i < 2 * AdmissionQueue.UNQUEUED_MAX; i++) {
      assertTrue(real.enter("alice", Duration.ZERO));
    }
  }

  @Test
  void api_overloaded_rejectsClientsServesAgentsAndDelaysStreams() throws Exception {
    sustainOverload();
    for (int i = 0; i < AdmissionQueue.UNQUEUED_MAX; i++) {
      // Spreads the load, so that no caller has a much smaller part than the others.
      queue.leave("alice");
      runnable.set(0);
      assertTrue(queue.enter("caller " + i, SHORT));
    }
    runnable.set(100);
    AtomicInteger handled = new AtomicInteger();
    Handler handler =
        exchange -> {
          handled.incrementAndGet();
          exchange.empty(204);
        };
    Routes<Handler> routes =
        new Routes<Handler>()
            .add("POST /pins", Access.PIN, ForwardingPolicy.ONCE, BodyLimit.NONE, h -> h)
            .add("POST /upload", Access.PIN, ForwardingPolicy.ONCE, BodyLimit.STREAM, h -> h)
            .add(
                "POST /peers/{peer}",
                Access.PEER_PIN,
                ForwardingPolicy.ONCE,
                BodyLimit.NONE,
                h -> h)
            .add("GET /health", Access.OPEN, ForwardingPolicy.ONCE, BodyLimit.NONE, h -> h);
    try (Served served =
            Served.api(Served.open(_ -> {}).router(routes.bind(handler)).admission(queue, SHORT));
        RawClient client = served.connect()) {
      RawClient.Answer rejected = client.ask("POST", "/pins");
      assertEquals(503, rejected.status());
      assertEquals("1", rejected.header("retry-after"));
      assertEquals("true", rejected.header("pinfold-not-started"));
      assertEquals(0, handled.get());
      assertEquals(204, client.ask("POST", "/peers/p").status());
      assertEquals(204, client.ask("GET", "/health").status());

      client.send("POST /upload HTTP/1.1\r\nHost: x\r\n\r\n");
      awaitWaiting(1);
      nanos.addAndGet(AdmissionQueue.STALL_MAX.toNanos());
      assertEquals(204, client.answer().status());

      client.send("POST /pins HTTP/1.1\r\nHost: x\r\nPinfold-Wait: true\r\n\r\n");
      awaitWaiting(1);
      runnable.set(0);
      assertEquals(204, client.answer().status());
    }
  }
}
