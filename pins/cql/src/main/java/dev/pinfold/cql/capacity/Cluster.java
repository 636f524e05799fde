package dev.pinfold.cql.capacity;

import java.util.List;

/// The nodes that a capacity plan requires.
///
/// @param replicaBytes the size of all rows, without replication
/// @param bytes the size of all rows, with all replicas in all data centres
/// @param nodesForDisk the nodes per data centre that the data size requires
/// @param nodesForWrites the nodes per data centre that the write rate requires
/// @param nodes the total nodes; each data centre has at least the replication factor
/// @param bytesOfNode the data size per node
/// @param writesOfNode the rows written per node per second
/// @param addSeconds the time to bootstrap a new node
/// @param repairSeconds the time to repair all nodes
public record Cluster(
    double replicaBytes,
    double bytes,
    double nodesForDisk,
    double nodesForWrites,
    double nodes,
    double bytesOfNode,
    double writesOfNode,
    double addSeconds,
    double repairSeconds) {

  static Cluster of(Demand demand, Workload workload, List<TableLoad> tables) {
    Demand.Node node = demand.node();
    double replica = tables.stream().mapToDouble(TableLoad::diskBytes).sum();
    double ofCentre = replica * demand.replication();
    double writes = workload.replicaRows(demand.replication());
    double forDisk = Math.ceil(ofCentre / (node.disk() * node.utilisation()));
    double forWrites = Math.ceil(writes / node.writes());
    double inCentre = Math.max(demand.replication(), Math.max(forDisk, forWrites));
    double bytesOfNode = ofCentre / inCentre;
    return new Cluster(
        replica,
        ofCentre * demand.dataCentres(),
        forDisk,
        forWrites,
        inCentre * demand.dataCentres(),
        bytesOfNode,
        writes / inCentre,
        ofCentre / (inCentre + 1) / node.stream(),
        bytesOfNode / node.stream());
  }
}
