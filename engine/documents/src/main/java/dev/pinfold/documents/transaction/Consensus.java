package dev.pinfold.documents.transaction;

import java.util.concurrent.CompletableFuture;

/// Where the engine of a replica sends the entries of its journal. It writes none itself: they
/// reach its database as they reach all others, once a majority has them.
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
