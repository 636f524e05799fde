package dev.pinfold.http;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// The memory budget for request data such as bodies, lines and pages of pins. All APIs of a
/// process share it, and a single caller may use at most half.
/// Most reservations are brief, so a request waits for memory before it is rejected.
public final class RequestMemory {

  private static final Duration PATIENCE = Duration.ofSeconds(10);

  /// Requests get this fraction (1/n) of the heap. The rest is for the store, the server and
  /// garbage.
  private static final int PART_OF_HEAP = 4;

  private record Waiting(String who, long bytes, CountDownLatch granted) {}

  private final FairShareLimiter shares;
  private final Duration patience;

  /// This queue's monitor guards both the queue and the shares.
  private final Deque<Waiting> waiting = new ArrayDeque<>();

  RequestMemory(long bytes, Duration patience) {
    this.shares = new FairShareLimiter(bytes);
    this.patience = patience;
  }

  /// Returns a budget of the default fraction of the heap.
  public static RequestMemory ofHeap() {
    return new RequestMemory(Runtime.getRuntime().maxMemory() / PART_OF_HEAP, PATIENCE);
  }

  /// Reserves memory, which [#give] releases.
  /// @throws FailureException 503 if it does not become available in time
  void take(String who, long bytes) {
    Waiting own = new Waiting(who, bytes, new CountDownLatch(1));
    synchronized (waiting) {
      if (shares.take(who, bytes)) {
        return;
      }
      waiting.add(own);
    }
    boolean granted = false;
    try {
      granted = own.granted().await(patience.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    synchronized (waiting) {
      // An entry that has left the queue was granted just after the timeout.
      granted |= !waiting.remove(own);
    }
    if (!granted) {
      throw Failure.of(
              503,
              "memory_in_use",
              "The server has no memory available for this request. Retry later.")
          .header("Retry-After", "1")
          .raise();
    }
  }

  void give(String who, long bytes) {
    synchronized (waiting) {
      shares.give(who, bytes);
      waiting.removeIf(
          next -> {
            boolean granted = shares.take(next.who(), next.bytes());
            if (granted) {
              next.granted().countDown();
            }
            return granted;
          });
    }
  }

  /// Returns the number of reserved bytes.
  long taken() {
    return shares.taken();
  }
}
