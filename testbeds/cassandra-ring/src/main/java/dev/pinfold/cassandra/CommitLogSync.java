package dev.pinfold.cassandra;

/// The commit log sync mode, which determines when a node acknowledges a write.
public enum CommitLogSync {
  /// Once its commit log is on disk: what was answered survives the loss of power.
  BATCH,
  /// At once; the commit log is synced every ten seconds. Faster. Cassandra's writes survive a
  /// killed process, and ScyllaDB's plain writes do not.
  PERIODIC,

  /// Like [#PERIODIC], but a killed Cassandra process also loses what a power failure would.
  BUFFERED
}
