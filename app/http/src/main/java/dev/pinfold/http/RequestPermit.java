package dev.pinfold.http;

import java.util.concurrent.Semaphore;

/// The shared resources that one request holds: an in-flight slot, memory, and a CPU slot for long
/// computation. Not thread-safe.
final class RequestPermit {

  /// Limits long computations to half of the processors.
  private static final Semaphore TURNS =
      new Semaphore(Math.max(1, Runtime.getRuntime().availableProcessors() / 2), true);

  private final String caller;
  private final RequestsInFlight places;
  private final RequestMemory memory;
  private boolean inside;
  private boolean hasTurn;
  private long bytes;

  /// @param caller the key of the fair share to charge
  RequestPermit(String caller, RequestsInFlight places, RequestMemory memory) {
    this.caller = caller;
    this.places = places;
    this.memory = memory;
  }

  /// Acquires an in-flight slot.
  /// @throws FailureException 503 if no slot is free
  void enter() {
    inside = places.enter(caller);
    if (!inside) {
      throw Failure.of(
              503,
              "too_many_requests_in_flight",
              "The server is handling too many requests. Retry later.")
          .header("Retry-After", "1")
          .raise();
    }
  }

  /// Releases the in-flight slot while the request only waits.
  /// @return whether a slot was held
  boolean leave() {
    boolean had = inside;
    if (inside) {
      inside = false;
      places.leave(caller);
    }
    return had;
  }

  /// Reserves memory until the request ends.
  /// @throws FailureException 503 if no memory is available
  void hold(long more) {
    memory.take(caller, more);
    bytes += more;
  }

  /// Waits for a CPU slot.
  void takeTurn() {
    if (!hasTurn) {
      TURNS.acquireUninterruptibly();
      hasTurn = true;
    }
  }

  /// Releases the CPU slot, for example while the client reads.
  void endTurn() {
    if (hasTurn) {
      hasTurn = false;
      TURNS.release();
    }
  }

  void end() {
    leave();
    endTurn();
    if (bytes > 0) {
      memory.give(caller, bytes);
      bytes = 0;
    }
  }
}
