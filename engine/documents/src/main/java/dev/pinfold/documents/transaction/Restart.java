package dev.pinfold.documents.transaction;

/// Aborts a transaction attempt that must be retried. It propagates out of the engine only from a
/// [HeldTransaction].
public final class Restart extends RuntimeException {

  Restart() {
    super("the transaction must be retried", null, false, false);
  }
}
