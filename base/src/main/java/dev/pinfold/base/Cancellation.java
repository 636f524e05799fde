package dev.pinfold.base;

/// Lets an interrupt stop computation that never blocks. A server runs each request in a
/// [#scope], and interrupts its thread when the deadline expires or the client disconnects. Cursors
/// and parsers call [#check] in their loops. Outside a scope, the check does nothing, so that
/// background tasks and library users can finish their work after an interrupt.
public final class Cancellation {

  private static final ScopedValue<Boolean> CANCELLABLE = ScopedValue.newInstance();

  private Cancellation() {}

  /// Runs work on this thread so that an interrupt cancels it at the next [#check].
  public static void scope(Runnable work) {
    ScopedValue.where(CANCELLABLE, true).run(work);
  }

  /// Throws if this thread is in a [#scope] and was interrupted. The interrupt stays set.
  ///
  /// @throws ProblemException `interrupted`
  public static void check() {
    if (Thread.currentThread().isInterrupted() && CANCELLABLE.isBound()) {
      throw new ProblemException(
          Problem.of(Problem.Kind.CANCELLED, "interrupted", "The request was interrupted."));
    }
  }
}
