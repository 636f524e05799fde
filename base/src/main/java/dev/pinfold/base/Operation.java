package dev.pinfold.base;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The time and memory limits of the work that a thread is doing for a client.
///
/// A server serves each request inside [#run]. Code at any depth then reports its progress and its
/// buffers through the static methods, without receiving a parameter. Outside [#run] nothing is
/// limited, so background tasks and library users can finish their work after an interrupt.
///
/// One thread at a time runs an operation. Any thread may call [#release].
public class Operation {
  /// The cost of a small unit of work, such as a comparison, for [#progress].
  public static final int STEP = 256;

  /// The progress after which cancellation is checked, which is roughly a millisecond of work.
  private static final long CHECK_INTERVAL = 1 << 18;

  private static final ScopedValue<Operation> CURRENT = ScopedValue.newInstance();
  private static final Operation UNLIMITED = new Operation();

  private long unchecked;

  protected Operation() {}

  /// Returns an operation that is cancelled when its thread is interrupted. The checks then throw
  /// `interrupted` and leave the interrupt set.
  public static Operation interruptible() {
    return new Operation() {
      @Override
      public @Nullable RuntimeException cancellation() {
        return Thread.currentThread().isInterrupted()
            ? new ProblemException(
                Problem.of(
                    Problem.Kind.CANCELLED, ErrorCodes.INTERRUPTED, "The request was interrupted."))
            : null;
      }
    };
  }

  /// Returns whether the current thread is inside [#run].
  public static boolean isActive() {
    return CURRENT.isBound();
  }

  /// Returns the operation of the current thread, or one without limits.
  public static Operation current() {
    return CURRENT.orElse(UNLIMITED);
  }

  /// Throws if the current operation was cancelled. Call it in loops that wait.
  public static void check() {
    RuntimeException cancellation = current().cancellation();
    if (cancellation != null) {
      throw cancellation;
    }
  }

  /// Reports work, and calls [#check] after enough of it. This is cheap enough for inner loops.
  ///
  /// @param cost roughly the number of bytes or characters processed
  public static void progress(long cost) {
    if (CURRENT.isBound()) {
      Operation operation = CURRENT.get();
      operation.unchecked += cost;
      if (operation.unchecked >= CHECK_INTERVAL) {
        operation.unchecked = 0;
        check();
      }
    }
  }

  /// Runs work that must not stop halfway, such as cleanup, without the current limits.
  public static void withoutLimits(Runnable work) {
    new Operation().execute(work);
  }

  /// Runs work that has no result on the current thread as part of this operation.
  public final void execute(Runnable work) {
    ScopedValue.where(CURRENT, this).run(work);
  }

  /// Runs work on the current thread as part of this operation.
  public final <T> T run(Supplier<T> work) {
    return ScopedValue.where(CURRENT, this).call(work::get);
  }

  /// Returns the exception that ends the work, or null if the work may continue.
  public @Nullable RuntimeException cancellation() {
    return null;
  }

  /// Reserves heap for the document that is about to be processed, in place of the reservation for
  /// the previous document. It may wait for memory, and throws if none becomes available.
  public void reserveDocument(long bytes) {}

  /// Reserves heap for a buffer until [#release], and returns whether enough was available.
  public boolean tryReserve(long bytes) {
    return true;
  }

  /// Reserves heap for a buffer until [#release], and throws if too little is available.
  public void reserve(long bytes) {}

  /// Releases bytes that [#reserve] or [#tryReserve] granted.
  public void release(long bytes) {}
}
