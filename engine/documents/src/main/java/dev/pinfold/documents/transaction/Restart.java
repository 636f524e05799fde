package dev.pinfold.documents.transaction;

/// Aborts an attempt of a transaction that must be retried. Leaves the engine only from a
/// [HeldTransaction].
public final class Restart extends RuntimeException {

  Restart() {
    super("the transaction begins again", null, false, false);
  }
}
