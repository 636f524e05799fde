package dev.pinfold.cli.server;

import dev.pinfold.cli.command.ExitCode;
import dev.pinfold.cli.command.Json;
import dev.pinfold.cli.command.Output;
import dev.pinfold.cql.capacity.Quantity;
import dev.pinfold.shards.plan.Policy;
import dev.pinfold.shards.plan.Sizing;

/// Prints what shards of documents take, for `pinfold plan`.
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
              + " of documents and indexes, in "
              + policy.copies()
              + " copies:");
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
              + " zones or more of each region");
      output.line(
          "  on a node   "
              + sizing.copiesPerNode()
              + " copies of "
              + demand.copiesMax()
              + " at most, "
              + Quantity.bytes((double) sizing.memoryPerNode())
              + " of memory for them");
      output.line(
          "  directory   " + Quantity.bytes((double) sizing.directoryBytes()) + ", on each node");
      output.line(
          "  a lost node is replaced in "
              + Quantity.time((double) sizing.repairSeconds())
              + ", behind shards.lost-after");
    }
    if (!sizing.isPossible()) {
      output.note("there are more shards than slots: raise --shard-size");
    }
    return sizing.isPossible() ? ExitCode.DONE : ExitCode.INVALID;
  }
}
