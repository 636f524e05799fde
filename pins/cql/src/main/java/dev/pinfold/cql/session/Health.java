package dev.pinfold.cql.session;

import java.util.List;

/// The current state of a session.
///
/// @param inFlight the statements in flight
/// @param waiting the statements queued for admission
/// @param prepared the cached prepared statements
/// @param breakerOpen whether the circuit breaker is open
/// @param breakerOpenings the number of times it has opened
public record Health(
    List<NodeHealth> nodes,
    int inFlight,
    int waiting,
    int prepared,
    boolean breakerOpen,
    long breakerOpenings) {

  public Health {
    nodes = List.copyOf(nodes);
  }

  /// A node of the cluster.
  ///
  /// @param local whether it is in the local data centre
  /// @param up whether it answers, as far as is known
  /// @param connections number of open connections
  public record NodeHealth(
      String address, String dataCentre, boolean local, boolean up, int connections) {}
}
