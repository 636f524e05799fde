package dev.pinfold.cli.server;

import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cql.capacity.Quantity;
import dev.pinfold.shards.plan.Policy;
import dev.pinfold.shards.plan.Sizing;

/// Prints the capacity estimate for sharded documents, for `pinfold plan`.
final class SizingPrinter {
  private SizingPrinter() {}

  static ExitCode print(Sizing.Demand demand, Output output) {
    Sizing sizing = Sizing.of(demand);
    Policy policy = demand.policy();
    if (output.isJson()) {
      output.json(
          Json.object(
              "shards",
              sizing.shards(),
              "nodes",
              sizing.nodes(),
              "copies_per_node",
              sizing.copiesPerNode(),
              "memory_per_node_bytes",
              sizing.memoryPerNode(),
              "directory_bytes",
              sizing.directoryBytes(),
              "repair_seconds",
              sizing.repairSeconds(),
              "possible",
              sizing.isPossible()));
    } else {
      output.line(
          Quantity.bytes(demand.bytes())
              + " of documents and indexes, with "
              + policy.copies()
              + " replicas:");
      output.line(
          "  shards      "
              + Quantity.count((double) sizing.shards())
              + ", split at "
              + Quantity.bytes((double) policy.splitBytes()));
      output.line(
          "  nodes       "
              + Quantity.count((double) sizing.nodes())
              + " of "
              + Quantity.bytes(demand.capacity())
              + ", in "
              + policy.copies()
              + " or more zones per region");
      output.line(
          "  per node    "
              + sizing.copiesPerNode()
              + " replicas (limit "
              + demand.copiesMax()
              + "), using "
              + Quantity.bytes((double) sizing.memoryPerNode())
              + " of memory");
      output.line(
          "  directory   " + Quantity.bytes((double) sizing.directoryBytes()) + ", on each node");
      output.line(
          "  a lost node is replaced in "
              + Quantity.time((double) sizing.repairSeconds())
              + ", in addition to shards.lost-after");
    }
    if (!sizing.isPossible()) {
      output.note("there are more shards than slots: raise --shard-size");
    }
    return sizing.isPossible() ? ExitCode.DONE : ExitCode.INVALID;
  }
}
