package dev.pinfold.http.limit;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Operation;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.error.Failure;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The shared resources that one request holds: an in-flight slot, memory, and a CPU slot for long
/// computation. Any thread may reserve and release memory; the rest is for the request's thread.
public final class RequestPermit {

  /// The response header that marks a rejected request as safe to repeat, in every error format.
  public static final String NOT_STARTED = "Pinfold-Not-Started";

  /// The request header with which a client waits during an overload instead of being rejected.
  public static final String WAIT = "Pinfold-Wait";

  /// Limits long computations to half of the processors.
  private static final Semaphore TURNS =
      new Semaphore(Math.max(1, Runtime.getRuntime().availableProcessors() / 2), true);

  /// Most reservations are brief, so a request waits this long for memory before it is rejected.
  private static final Duration MEMORY_TIMEOUT = Duration.ofSeconds(10);

  private volatile String caller;
  private final RequestsInFlight places;
  private final MemoryPool memory;
  private boolean inside;
  private boolean hasTurn;
  private @Nullable AdmissionQueue admittedBy;
  private final AtomicLong bytes = new AtomicLong();

  /// @param caller the key of the fair share to charge
  public RequestPermit(String caller, RequestsInFlight places, MemoryPool memory) {
    this.caller = caller;
    this.places = places;
    this.memory = memory;
  }

  /// Charges another fair share from now on.
  /// @throws IllegalStateException if the request holds a slot or memory
  public void chargeTo(String identified) {
    if (inside || bytes.get() > 0) {
      throw new IllegalStateException("The request already holds resources");
    }
    caller = identified;
  }

  /// Acquires an in-flight slot.
  /// @throws FailureException 503 if no slot is free
  public void enter() {
    inside = places.enter(caller);
    if (!inside) {
      throw Failure.of(
              503,
              ErrorCodes.TOO_MANY_REQUESTS_IN_FLIGHT,
              "The server is handling too many requests. Retry later.")
          .header("Retry-After", "1")
          .raise();
    }
  }

  /// Waits until the server has capacity for the request.
  ///
  /// @param timeout the longest wait during a sustained overload, or zero for no limit
  /// @throws FailureException 503 after the timeout
  public void admit(AdmissionQueue queue, Duration timeout) {
    if (!queue.enter(caller, timeout)) {
      Operation.check();
      throw Failure.of(
              503,
              ErrorCodes.OVERLOADED,
              "The server is overloaded and did not start the request. Retry later.")
          .header("Retry-After", "1")
          .header(NOT_STARTED, "true")
          .raise();
    }
    admittedBy = queue;
  }

  /// Releases the in-flight slot and the admission, because the request only waits from now on.
  public void idle() {
    leave();
    if (admittedBy != null) {
      admittedBy.leave(caller);
      admittedBy = null;
    }
  }

  /// Releases the in-flight slot while the request only waits.
  /// @return whether a slot was held
  public boolean leave() {
    boolean had = inside;
    if (inside) {
      inside = false;
      places.leave(caller);
    }
    return had;
  }

  /// Reserves memory until the request ends.
  /// @throws FailureException 503 if no memory is available
  public void hold(long more) {
    if (!memory.tryReserve(caller, more, MEMORY_TIMEOUT)) {
      Operation.check();
      throw Failure.of(
              503,
              ErrorCodes.MEMORY_IN_USE,
              "The server has no memory available for this request. Retry later.")
          .header("Retry-After", "1")
          .raise();
    }
    bytes.addAndGet(more);
  }

  /// Reserves memory if that needs no waiting, and returns whether it did.
  public boolean tryHold(long more) {
    boolean granted = memory.tryReserve(caller, more);
    if (granted) {
      bytes.addAndGet(more);
    }
    return granted;
  }

  /// Releases reserved memory before the request ends.
  public void release(long less) {
    if (less > 0) {
      bytes.addAndGet(-less);
      memory.release(caller, less);
    }
  }

  /// Waits for a CPU slot.
  public void takeTurn() {
    if (!hasTurn) {
      try {
        TURNS.acquire();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new ProblemException(
            Problem.of(
                Problem.Kind.CANCELLED, ErrorCodes.INTERRUPTED, "The request was interrupted."),
            e);
      }
      hasTurn = true;
    }
  }

  /// Releases the CPU slot, for example while the client reads.
  public void endTurn() {
    if (hasTurn) {
      hasTurn = false;
      TURNS.release();
    }
  }

  public void end() {
    idle();
    endTurn();
    release(bytes.get());
  }
}
