package dev.pinfold.cql.schema;

import dev.pinfold.cql.session.Consistency;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.SerialConsistency;
import org.jspecify.annotations.Nullable;

/// The desired state of a keyspace.
///
/// @param replication the replication factors, or null to leave them unchanged
/// @param development whether fewer than three replicas are allowed
/// @param changeScope whether the serial consistency scope may change, which requires all nodes to
///     be stopped
public record Wanted(@Nullable Replication replication, boolean development, boolean changeScope) {

  /// Keeps the existing replication; a new keyspace for development gets one replica.
  public static Wanted asItIs(boolean development) {
    return new Wanted(null, development, false);
  }

  /// Changes the replication.
  public static Wanted with(Replication replication) {
    return new Wanted(replication, false, false);
  }

  /// Returns whether quorums may span all data centres.
  static boolean asksEverywhere(CqlConfig config) {
    return config.consistency() == Consistency.QUORUM
        || config.serial() == SerialConsistency.SERIAL;
  }
}
