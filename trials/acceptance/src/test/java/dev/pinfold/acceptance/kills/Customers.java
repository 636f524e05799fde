package dev.pinfold.acceptance.kills;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Http;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Clients that pin, change, look up and unpin at a steady rate, whatever happens to the server and
/// its peers. Each has CIDs of its own, so it knows what it must be told.
final class Customers implements AutoCloseable {

  private static final int CLIENTS = 8;

  /// Of so many requests one is a change; the others look at what there is.
  private static final int REQUESTS_PER_CHANGE = 5;

  private final Http api;
  private final List<String> cids;
  private final double perSecond;
  private final int peers;
  private final long start = System.nanoTime();

  /// On how many peers each pin is to be.
  private final Map<String, Integer> copies = new ConcurrentHashMap<>();

  private final AtomicInteger answered = new AtomicInteger();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean stopped;

  /// @param perSecond requests of all clients together, while the server can answer them
  /// @param peers the number of peers when all are there
  Customers(Http api, List<String> cids, double perSecond, int peers) {
    this.api = api;
    this.cids = cids;
    this.perSecond = perSecond;
    this.peers = peers;
    for (int client = 0; client < CLIENTS; client++) {
      int number = client;
      threads.add(Thread.ofVirtual().start(() -> run(number)));
    }
  }

  private void run(int client) {
    Random random = new Random(client);
    try {
      long next = System.nanoTime();
      while (!stopped) {
        step(cids.get(random.nextInt(cids.size() / CLIENTS) * CLIENTS + client), random);
        answered.incrementAndGet();
        // What could not be asked while the server was down is not made up for.
        next = Math.max(next + (long) (CLIENTS * 1e9 / perSecond), System.nanoTime() - 1_000_000);
        Thread.sleep(Math.max(0, (next - System.nanoTime()) / 1_000_000));
      }
    } catch (Throwable e) {
      failure.set(e);
    }
  }

  private void step(String cid, Random random) throws InterruptedException {
    if (random.nextInt(REQUESTS_PER_CHANGE) > 0) {
      Http.Answer told = api.untilAnswered("GET", "/allocations/" + cid);
      assertEquals(copies.containsKey(cid) ? 200 : 404, told.status(), told::toString);
    } else if (random.nextInt(4) == 0) {
      Http.Answer gone = api.untilAnswered("DELETE", "/pins/" + cid);
      // It may have been done before the server was killed.
      assertTrue(gone.status() == 200 || gone.status() == 404, gone::toString);
      copies.remove(cid);
    } else {
      int most = random.nextInt(peers + 1);
      String factors = most == 0 ? "replication=-1" : "replication-min=1&replication-max=" + most;
      Http.Answer made = api.untilAnswered("POST", "/pins/" + cid + "?" + factors);
      assertEquals(200, made.status(), made::toString);
      copies.put(cid, most == 0 ? peers : most);
    }
  }

  int answered() {
    return answered.get();
  }

  double rate() {
    return answered.get() * 1e9 / (System.nanoTime() - start);
  }

  /// Fails if one of them was told what is not so.
  void check() {
    Throwable thrown = failure.get();
    if (thrown != null) {
      throw new AssertionError("A client got a wrong answer", thrown);
    }
  }

  /// On how many peers each pin is to be that is wanted in the end.
  Map<String, Integer> copies() {
    return new TreeMap<>(copies);
  }

  /// Ends when all that was asked for is answered.
  @Override
  public void close() {
    try {
      stopped = true;
      for (Thread thread : threads) {
        thread.join();
      }
      check();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while closing", e);
    }
  }
}
