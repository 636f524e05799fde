package dev.pinfold.cql.capacity;

import java.util.Comparator;
import java.util.List;

/// The required size of a ScyllaDB or Cassandra cluster for a pin store.
///
/// ```java
/// CapacityPlan plan = CapacityPlan.of(demand, Sizes.measured());
/// ```
///
/// @param tables the contents of each table
/// @param workload the statements per second
/// @param cluster the required nodes
/// @param drivers the consumers of disk space, largest first
/// @param findings the exceeded limits, worst first
public record CapacityPlan(
    Demand demand,
    List<TableLoad> tables,
    Workload workload,
    Cluster cluster,
    List<Driver> drivers,
    List<Finding> findings) {

  public CapacityPlan {
    tables = List.copyOf(tables);
    drivers = List.copyOf(drivers);
    findings = List.copyOf(findings);
  }

  /// A use of disk.
  ///
  /// @param share of all disk
  public record Driver(String what, double diskBytes, double share) {}

  public static CapacityPlan of(Demand demand, Sizes sizes) {
    Workload workload = Workload.of(demand);
    List<TableLoad> tables = new Tables(demand, sizes, workload).all();
    Cluster cluster = Cluster.of(demand, workload, tables);
    double disk = tables.stream().mapToDouble(TableLoad::diskBytes).sum();
    List<Driver> drivers =
        tables.stream()
            .sorted(Comparator.comparingDouble(TableLoad::diskBytes).reversed())
            .map(table -> new Driver(table.table(), table.diskBytes(), table.diskBytes() / disk))
            .toList();
    return new CapacityPlan(
        demand, tables, workload, cluster, drivers, Findings.of(demand, workload, tables, cluster));
  }

  /// Returns the processor cores that the workload needs.
  public Processors processors() {
    return Processors.of(demand, workload, cluster);
  }

  /// Returns the load of the background tasks.
  public List<TaskLoad> tasks() {
    return Tasks.of(demand, workload);
  }

  /// Returns the duration and size of backups, checks and repairs.
  public Maintenance maintenance() {
    return Maintenance.of(demand, workload);
  }

  /// Returns whether a bound is broken.
  public boolean isBroken() {
    return findings.stream().anyMatch(one -> one.severity() == Finding.Severity.BROKEN);
  }
}
