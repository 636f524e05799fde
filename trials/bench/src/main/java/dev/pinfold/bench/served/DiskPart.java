package dev.pinfold.bench.served;

import dev.pinfold.base.Disk;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.Report.Goal;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Plan.Part;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Measures the disk usage per pin, including its request, placements and indexes.
final class DiskPart {

  private static final double BYTES = 400;
  private static final double BYTES_PLAIN = 150;

  /// Pins without metadata are measured on a set that is not larger than this.
  private static final int PLAIN_MAX = 1_000_000;

  private final Plan plan;
  private final PinSets sets;
  private final Report report;

  DiskPart(Plan plan, PinSets sets, Report report) {
    this.plan = plan;
    this.sets = sets;
    this.report = report;
  }

  void run() throws IOException, InterruptedException {
    measure(plan.pins(), false, "with name and metadata", BYTES);
    measure(Math.min(plan.pins(), PLAIN_MAX), true, "without name and metadata", BYTES_PLAIN);
  }

  private void measure(int pins, boolean plain, String words, double goal)
      throws IOException, InterruptedException {
    Path set = sets.settled(pins, plain);
    // The pins that the server was warmed up with are there, too.
    double all = pins + PinSets.WARM_UP;
    report.figure(
        Part.DISK,
        "a pin " + words + ", uncompacted",
        pins,
        PinSets.bytes(set.resolve("pins")) / all,
        "bytes",
        null,
        "");
    Path copy = sets.copy(set, "disk");
    report.note("compacting");
    ServerProcess.run(plan, "db", "compact", "--db", copy.resolve("pins").toString());
    report.figure(
        Part.DISK,
        "a pin " + words + ", compacted",
        pins,
        PinSets.bytes(copy.resolve("pins")) / all,
        "bytes",
        Goal.atMost(goal),
        "");
    try (Database database = Database.open(copy.resolve("pins"), DatabaseOptions.DEFAULT)) {
      for (String table : List.of("documents", "indexes", "changes")) {
        report.figure(
            Part.DISK,
            "  table " + table,
            pins,
            database.figure(table, "bytes_on_disk") / all,
            "bytes",
            null,
            "");
      }
    }
    Disk.deleteTree(copy);
  }
}
