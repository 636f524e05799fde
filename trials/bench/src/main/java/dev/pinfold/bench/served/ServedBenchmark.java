package dev.pinfold.bench.served;

import dev.pinfold.base.Disk;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.served.fleet.FleetPart;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Plan.Part;
import dev.pinfold.bench.served.harness.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/// Runs the server benchmarks. See [Plan#USAGE] for usage.
public final class ServedBenchmark {

  private ServedBenchmark() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    if (List.of(arguments).contains("--help")) {
      System.out.println(Plan.USAGE);
      return;
    }
    Plan plan;
    try {
      plan = Plan.parse(arguments, Set.of(Part.values()));
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage() + "\n" + Plan.USAGE);
      System.exit(2);
      return;
    }
    prepare(plan);
    System.exit(run(plan) ? 0 : 1);
  }

  /// Exits if the server's jar is missing, creates its class archives, and arranges for the cleanup
  /// at exit.
  public static void prepare(Plan plan) throws IOException, InterruptedException {
    if (!Files.isRegularFile(plan.jar())) {
      System.err.println("server jar not found: " + plan.jar() + "; build it or pass --jar");
      System.exit(2);
    }
    // Also when it is interrupted: the sets take gigabytes.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> cleanUp(plan)));
    ServerProcess.archiveClasses(plan);
  }

  private static void cleanUp(Plan plan) {
    ServerProcess.killAll();
    if (!plan.keep()) {
      try {
        Disk.deleteTree(plan.directory());
      } catch (IOException e) {
        System.err.println(plan.directory() + " could not be deleted: " + e.getMessage());
      }
    }
  }

  /// @return whether every part came to its end
  private static boolean run(Plan plan) {
    Report report = new Report(plan.json());
    PinSets sets = new PinSets(plan, report);
    report.note("data sets are in " + plan.directory());
    List<Part> parts = Arrays.stream(Part.values()).filter(plan.parts()::contains).toList();
    return report.run(parts, part -> run(part, plan, sets, report));
  }

  private static void run(Part part, Plan plan, PinSets sets, Report report) throws Exception {
    switch (part) {
      case IMPORT, LOAD -> new ImportPart(plan, part, sets, report).run();
      case CQL_LOAD, CQL_SSTABLES -> CqlLoadPart.run(plan, part, sets.empty("cql"), report);
      case LISTS -> new ListsPart(plan, sets, report).run();
      case MEMORY -> {
        if (!plan.parts().contains(Part.LISTS)) {
          new ListsPart(plan, sets, report).run();
        }
      }
      case EXPORT -> new ExportPart(plan, sets, report).run();
      case START -> new StartPart(plan, sets, report).run();
      case DISK -> new DiskPart(plan, sets, report).run();
      case BACKUP -> new BackupPart(plan, sets, report).run();
      case CLUSTER -> new ClusterPart(plan, sets, report).run();
      case SHARDS -> new ShardsPart(plan, sets, report).run();
      case SEARCH -> new SearchPart(plan, sets, report).run();
      case FEEDS -> new FeedsPart(plan, sets, report).run();
      case SINKS -> new SinksPart(plan, sets, report).run();
      case DRIVERS -> new DriversPart(plan, sets, report).run();
      case QUERIES -> new QueriesPart(plan, sets, report).run();
      case PINNING -> PinningPart.run(plan, sets, report);
      case IPFS_CLUSTER, IPFS_CLUSTER_WRITES, IPFS_CLUSTER_LARGE ->
          new IpfsClusterPart(plan, sets, report).run(part);
      case GROWTH -> GrowthPart.run(plan, sets.empty("growth"), report);
      case HEALTH -> new HealthPart(plan, sets, report).run();
      case FLEET -> FleetPart.run(plan, sets, report);
      case DRAIN -> DrainPart.run(plan, sets, report);
      case UPLOAD -> UploadPart.run(plan, sets, report);
      case CONTENT_BACKUP -> ContentBackupPart.run(plan, sets, report);
      case GATEWAY -> GatewayPart.run(plan, sets, report);
      case POST -> post(part, plan, sets.empty("post"), report);
      case POST_LOADED ->
          post(part, plan, sets.copy(sets.settled(plan.pins(), false), "post"), report);
    }
  }

  private static void post(Part part, Plan plan, Path data, Report report) throws Exception {
    new PostPart(plan, part, report).run(data);
    Disk.deleteTree(data);
  }
}
