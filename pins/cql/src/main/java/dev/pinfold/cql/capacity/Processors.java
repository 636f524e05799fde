package dev.pinfold.cql.capacity;

/// The processor cores that the changes of a workload keep busy.
///
/// The costs come from `./dev bench-cql scale-out` with four servers and three replicas,
/// where a pin takes three changes. They include the retries of servers that change the same pin.
///
/// @param serverCores the cores of all Pinfold servers together
/// @param databaseCores the cores of all database nodes of one data centre together
/// @param nodeCores the mean cores of a database node
public record Processors(double serverCores, double databaseCores, double nodeCores) {

  /// The processor time of a server for one change, in seconds.
  static final double SERVER_SECONDS = 0.0120 / 3;

  /// The processor time of one replica for one change, in seconds.
  static final double REPLICA_SECONDS = 0.0688 / 3 / 3;

  static Processors of(Demand demand, Workload workload, Cluster cluster) {
    double database = workload.changes() * demand.replication() * REPLICA_SECONDS;
    double nodes = cluster.nodes() / demand.dataCentres();
    return new Processors(workload.changes() * SERVER_SECONDS, database, database / nodes);
  }
}
