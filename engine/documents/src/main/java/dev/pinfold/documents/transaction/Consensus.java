package dev.pinfold.documents.transaction;

import java.util.concurrent.CompletableFuture;

/// Receives the journal entries of a replicated engine. The engine does not write them itself;
/// every replica, including this one, applies them once a majority has stored them.
public interface Consensus {

  /// Proposes the next entry. For one thread at a time.
  ///
  /// @return what completes when this replica has applied it. If that fails, its outcome is
  ///     unknown, and all later ones fail too
  CompletableFuture<?> propose(byte[] entry);

  /// How many entries may be proposed and not yet applied.
  int underWayMax();

  /// The latest format of databases that all replicas can read.
  int format();
}
