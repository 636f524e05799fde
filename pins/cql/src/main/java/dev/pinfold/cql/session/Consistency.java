package dev.pinfold.cql.session;

import com.datastax.oss.driver.api.core.DefaultConsistencyLevel;

/// The consistency level: the number of replicas that must take part in a read or write. At every
/// level, read and write quorums overlap, which the pin store relies on.
public enum Consistency {
  /// More than half of the replicas in the local data centre.
  LOCAL_QUORUM(DefaultConsistencyLevel.LOCAL_QUORUM, DefaultConsistencyLevel.LOCAL_QUORUM),
  /// More than half of all replicas.
  QUORUM(DefaultConsistencyLevel.QUORUM, DefaultConsistencyLevel.QUORUM),
  /// Writes reach more than half of the replicas in each data centre; so reads ask the local one.
  EACH_QUORUM(DefaultConsistencyLevel.LOCAL_QUORUM, DefaultConsistencyLevel.EACH_QUORUM);

  private final DefaultConsistencyLevel read;
  private final DefaultConsistencyLevel write;

  Consistency(DefaultConsistencyLevel read, DefaultConsistencyLevel write) {
    this.read = read;
    this.write = write;
  }

  DefaultConsistencyLevel read() {
    return read;
  }

  DefaultConsistencyLevel write() {
    return write;
  }
}
