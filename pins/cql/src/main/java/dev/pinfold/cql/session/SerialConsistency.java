package dev.pinfold.cql.session;

import com.datastax.oss.driver.api.core.DefaultConsistencyLevel;

/// The serial consistency level, which selects the replicas that agree on conditional writes. It
/// must be the same for all Pinfold nodes on a keyspace.
public enum SerialConsistency {
  /// The replicas of the local data centre: fast, but requires all nodes of Pinfold to be in that
  /// one.
  LOCAL_SERIAL(DefaultConsistencyLevel.LOCAL_SERIAL),
  /// The replicas of all data centres.
  SERIAL(DefaultConsistencyLevel.SERIAL);

  private final DefaultConsistencyLevel level;

  SerialConsistency(DefaultConsistencyLevel level) {
    this.level = level;
  }

  DefaultConsistencyLevel level() {
    return level;
  }
}
