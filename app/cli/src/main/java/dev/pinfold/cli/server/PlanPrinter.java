package dev.pinfold.cli.server;

import com.google.errorprone.annotations.FormatMethod;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cql.capacity.CapacityPlan;
import dev.pinfold.cql.capacity.Cluster;
import dev.pinfold.cql.capacity.Finding;
import dev.pinfold.cql.capacity.Maintenance;
import dev.pinfold.cql.capacity.Processors;
import dev.pinfold.cql.capacity.Quantity;
import dev.pinfold.cql.capacity.Sizes;
import dev.pinfold.cql.capacity.TableLoad;
import dev.pinfold.cql.capacity.TaskLoad;
import dev.pinfold.cql.capacity.Work;
import java.util.List;
import java.util.Locale;

/// Prints a capacity plan.
final class PlanPrinter {

  private static final List<String> BASIS =
      List.of(
          "Each row size is the larger of those measured on Cassandra and ScyllaDB. ScyllaDB's warning",
          "thresholds (10 MB or 100,000 rows per partition) are based on its documentation.",
          "Node write and streaming rates, and 1,000 changes/s per server, are assumptions: measure",
          "your own. Statements are counted from the code, and Paxos counts as three rows per replica.",
          "Cores are extrapolated from a benchmark of four servers on a slow machine.",
          "Backup, restore and check rates are from that machine. The rates of other tasks are assumed.");

  private static final int DRIVERS = 6;
  private static final double RECORD_BYTES_MIN = 10e6;
  private static final double PERCENT = 100;

  private final Output output;
  private final Sizes sizes;

  PlanPrinter(Output output, Sizes sizes) {
    this.output = output;
    this.sizes = sizes;
  }

  /// Prints the plan as one line of JSON, with unrounded numbers in bytes and seconds.
  void json(CapacityPlan plan) {
    output.json(
        Json.object(
            "demand",
            plan.demand(),
            "cluster",
            plan.cluster(),
            "tables",
            plan.tables(),
            "workload",
            plan.workload(),
            "processors",
            plan.processors(),
            "maintenance",
            plan.maintenance(),
            "tasks",
            plan.tasks(),
            "drivers",
            plan.drivers(),
            "findings",
            plan.findings(),
            "measured",
            sizes.date(),
            "engine",
            sizes.engine()));
  }

  /// Prints the plan as human-readable tables.
  void text(CapacityPlan plan) {
    cluster(plan);
    findings(plan.findings());
    tables(plan.tables());
    work(plan);
    tasks(plan.tasks());
    drivers(plan.drivers());
    line("Measured %s on %s.", sizes.date(), sizes.engine());
    BASIS.forEach(output::line);
  }

  @FormatMethod
  private void line(String format, Object... values) {
    output.line(String.format(Locale.ROOT, format, values).stripTrailing());
  }

  private void cluster(CapacityPlan plan) {
    Cluster cluster = plan.cluster();
    fact("pins", Quantity.count(plan.demand().pins()));
    fact("requests", Quantity.count(plan.demand().requests()));
    fact("disk, one replica", Quantity.bytes(cluster.replicaBytes()));
    fact("disk, all replicas", Quantity.bytes(cluster.bytes()));
    fact(
        "nodes",
        String.format(
            Locale.ROOT,
            "%s (per data centre: %s for disk, %s for writes)",
            Quantity.count(cluster.nodes()),
            Quantity.count(cluster.nodesForDisk()),
            Quantity.count(cluster.nodesForWrites())));
    fact("data per node", Quantity.bytes(cluster.bytesOfNode()));
    fact("writes per node", Quantity.count(cluster.writesOfNode()) + " rows/s");
    fact("Pinfold servers", Quantity.count(plan.workload().servers()));
    Processors processors = plan.processors();
    fact(
        "server cores",
        Quantity.count(Math.ceil(processors.serverCores())) + " in all, for the changes");
    fact(
        "database cores",
        String.format(
            Locale.ROOT,
            "%s per data centre (%s per node)",
            Quantity.count(Math.ceil(processors.databaseCores())),
            Quantity.count(Math.ceil(processors.nodeCores()))));
    fact("time to add a node", Quantity.time(cluster.addSeconds()));
    fact("full repair time", Quantity.time(cluster.repairSeconds()));
    Maintenance tasks = plan.maintenance();
    fact("lost peer", Quantity.time(tasks.peerRepairSeconds()) + " to reassign its pins");
    fact(
        "full backup",
        Quantity.time(tasks.backupSeconds())
            + ", "
            + Quantity.bytes(tasks.backupBytes())
            + " before compression");
    fact("restore", Quantity.time(tasks.restoreSeconds()));
    fact(
        "consistency check",
        Quantity.time(tasks.checkSeconds())
            + "; without --share, it needs "
            + Quantity.bytes(tasks.checkBytes())
            + " of temporary files");
    output.line("");
  }

  private void fact(String name, String value) {
    line("%-20s %s", name, value);
  }

  private void tasks(List<TaskLoad> tasks) {
    line("%-24s %-13s %8s %6s  %s", "background task", "runs on", "items/s", "load", "items");
    for (TaskLoad task : tasks) {
      if (task.perSecond() > 0) {
        String scope = task.scope().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        line(
            "%-24s %-13s %8s %4.0f %%  %s",
            task.tasks().getFirst(),
            scope,
            Quantity.count(task.perSecond()),
            PERCENT * task.busiest(),
            task.unit());
      }
    }
    output.line("");
  }

  /// Omits the small kinds of records, which only the JSON has.
  private void tables(List<TableLoad> all) {
    List<TableLoad> tables =
        all.stream()
            .filter(table ->
                !table.table().startsWith("registry.") || table.diskBytes() >= RECORD_BYTES_MIN)
            .toList();
    line(
        "%-26s %8s %10s %8s %8s %8s %8s %8s",
        "table", "rows", "partitions", "rows/p", "worst", "bytes/p", "worst", "disk");
    for (TableLoad table : tables) {
      if (table.rows() > 0) {
        line(
            "%-26s %8s %10s %8s %8s %8s %8s %8s",
            table.table(),
            Quantity.count(table.rows()),
            Quantity.count(table.partitions()),
            Quantity.count(table.meanRows()),
            Quantity.count(table.worstRows()),
            Quantity.bytes(table.meanBytes()),
            Quantity.bytes(table.worstBytes()),
            Quantity.bytes(table.diskBytes()));
      }
    }
    output.line("");
    output.line("Partition size is limited by:");
    for (TableLoad table : tables) {
      if (table.rows() > 0) {
        line("  %-26s %s", table.table(), table.bound());
      }
    }
    output.line("");
  }

  private void work(CapacityPlan plan) {
    line("%-24s %8s %8s %8s %8s %10s", "operation", "ops/s", "reads", "writes", "LWT", "replica/s");
    for (Work work : plan.workload().all()) {
      line(
          "%-24s %8s %8s %8s %8s %10s",
          work.name(),
          Quantity.count(work.perSecond()),
          each(work.reads()),
          each(work.rows()),
          each(work.conditional()),
          Quantity.count(work.replicaRows(plan.demand().replication())));
    }
    line(
        "total: %s statements/s, including %s LWT/s; %s replica rows/s per data centre",
        Quantity.count(plan.workload().statements()),
        Quantity.count(plan.workload().conditional()),
        Quantity.count(plan.workload().replicaRows(plan.demand().replication())));
    output.line("");
  }

  private static String each(double value) {
    return value == 0 ? "-" : Quantity.count(value);
  }

  private void drivers(List<CapacityPlan.Driver> drivers) {
    output.line("Disk usage by purpose:");
    for (CapacityPlan.Driver driver : drivers.subList(0, Math.min(DRIVERS, drivers.size()))) {
      line(
          "  %-24s %8s %5.1f %%",
          driver.what(), Quantity.bytes(driver.diskBytes()), PERCENT * driver.share());
    }
    output.line("");
  }

  private void findings(List<Finding> findings) {
    if (findings.isEmpty()) {
      output.line("No limit is exceeded.");
    }
    for (Finding finding : findings) {
      line(
          "%s %s: %s; the limit is %s",
          finding.severity(), finding.subject(), finding.found(), finding.bound());
      line("    %s", finding.advice());
    }
    output.line("");
  }
}
