package dev.pinfold.bench.volumes;

import dev.pinfold.base.Disk;
import dev.pinfold.bench.Crew;
import dev.pinfold.bench.InTurn;
import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.Report;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.storage.StoreOptions;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.transaction.EngineOptions;
import dev.pinfold.volumes.layout.LayoutPlanner;
import dev.pinfold.volumes.plan.Execution;
import dev.pinfold.volumes.spec.SpecFile;
import dev.pinfold.volumes.tool.Dataset;
import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.tool.Host;
import dev.pinfold.volumes.tool.Tool;
import dev.pinfold.volumes.tool.Zfs;
import dev.pinfold.volumes.tool.ZfsCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;

/// Measures the throughput of a database on ZFS datasets. See `--help` for usage.
public final class VolumesBenchmark {

  private static final String USAGE =
      """
      Usage: ./dev bench-zfs [--here] [--root DATASET --plain DIRECTORY] [--pins N] [--json] [throughput]

        Measures durable and buffered writes, and reads that miss the cache, on the "hot" tier, the ZFS defaults and a
        plain directory.

        By default, it creates an in-memory pool in a guest VM with 64 MiB of ZFS cache. With --here, DATASET must exist
        and DIRECTORY should be on a similar device. Both are restored to their previous state.
      """;

  private static final int WRITERS = 4;
  private static final int ROUNDS = 3;
  private static final double ROUND_SECONDS = 3;
  private static final int BATCH = 200;
  private static final long NANOS = 1_000_000_000L;
  private static final long BLOCK_CACHE = 8 << 20;

  private static final Report.Part THROUGHPUT = () -> "throughput";

  private final Zfs zfs = new Zfs(new Tool(Host.HERE));
  private final DatasetName root;
  private final Path plain;
  private final long pins;
  private final Report report;

  private VolumesBenchmark(DatasetName root, Path plain, long pins, Report report) {
    this.root = root;
    this.plain = plain;
    this.pins = pins;
    this.report = report;
  }

  /// Runs the benchmark; `--help` lists the arguments.
  public static void main(String[] arguments) {
    List<String> given = new ArrayList<>(Arrays.asList(arguments));
    if (given.contains("--help")) {
      System.out.println(USAGE);
      return;
    }
    boolean json = given.remove("--json");
    DatasetName root = new DatasetName(option(given, "--root", ""));
    Path plain = Path.of(option(given, "--plain", ""));
    long pins = Long.parseLong(option(given, "--pins", "20000"));
    if (!List.of("throughput").containsAll(given)) {
      throw new IllegalArgumentException("unknown arguments: " + given);
    }
    Report report = new Report(json);
    VolumesBenchmark benchmark = new VolumesBenchmark(root, plain, pins, report);
    System.exit(report.run(List.of(THROUGHPUT), _ -> benchmark.run()) ? 0 : 1);
  }

  private static String option(List<String> given, String name, String otherwise) {
    int at = given.indexOf(name);
    if (at < 0) {
      return otherwise;
    }
    given.remove(at);
    return given.remove(at);
  }

  private void run() throws Exception {
    // Creates the planner's tier, and a dataset with the ZFS defaults.
    LayoutPlanner planner =
        new LayoutPlanner(
            zfs, SpecFile.parse("{root: " + root + ", shards: {bench-hot: {tier: hot}}}", plain));
    new Execution(zfs.tool(), _ -> new byte[0], _ -> {}).run(planner.plan(), planner::plan, false);
    DatasetName defaults = root.child("bench-defaults");
    zfs.tool().run(ZfsCommand.zfs(defaults, "create", defaults));
    try {
      throughput();
    } finally {
      for (String name : List.of("bench-hot", "bench-defaults")) {
        DatasetName dataset = root.child(name);
        zfs.tool().run(ZfsCommand.zfs(dataset, "destroy", "-r", dataset));
      }
    }
  }

  private Path place(String dataset) {
    return Path.of(property(dataset, "mountpoint")).resolve("db");
  }

  private String property(String dataset, String property) {
    DatasetName name = root.child(dataset);
    Dataset found = zfs.dataset(name, List.of(property));
    if (found == null) {
      throw new IllegalStateException(name + " does not exist");
    }
    return found.property(property).value();
  }

  private void throughput() throws Exception {
    List<Path> places = List.of(place("bench-hot"), place("bench-defaults"), plain.resolve("db"));
    List<Writing> durable = new ArrayList<>();
    List<Writing> fast = new ArrayList<>();
    List<Database> open = new ArrayList<>();
    try {
      try {
        for (Path place : places) {
          Database database = Database.open(place);
          open.add(database);
          fill(database, pins);
          durable.add(new Writing(database, Durability.SYNCED));
          fast.add(new Writing(database, Durability.BUFFERED));
        }
        compare("durable writes, 4 writers", InTurn.medians(ROUNDS, durable));
        compare("writes without sync, 4 writers", InTurn.medians(ROUNDS, fast));
      } finally {
        open.forEach(Database::close);
      }
      reads(places);
    } finally {
      Disk.deleteTree(plain.resolve("db"));
    }
    zfs.tool().run(ZfsCommand.zpool(root.pool(), "sync", root.pool()));
    for (String dataset : List.of("bench-hot", "bench-defaults")) {
      long used = Long.parseLong(property(dataset, "used"));
      report.figure(THROUGHPUT, "disk usage of " + dataset, pins, used / 1e6, "MB", null, "");
    }
  }

  /// Opened again with little memory of their own, so that what is read is asked of ZFS.
  private void reads(List<Path> places) throws Exception {
    EngineOptions usual = EngineOptions.DEFAULT;
    EngineOptions small =
        new EngineOptions(
            usual.values(),
            usual.idBytesMax(),
            usual.schemaNodesMax(),
            usual.changesRetained(),
            usual.lockTimeout(),
            usual.triesMax(),
            new StoreOptions(BLOCK_CACHE, usual.store().writeBufferBytes()));
    List<Reading> reads = new ArrayList<>();
    List<Database> open = new ArrayList<>();
    try {
      for (Path place : places) {
        Database database = Database.open(place, DatabaseOptions.DEFAULT.with(small));
        open.add(database);
        reads.add(new Reading(database, pins));
      }
      compare("reads of whole pins", InTurn.medians(ROUNDS, reads));
    } finally {
      open.forEach(Database::close);
    }
  }

  private void compare(String work, List<Double> medians) {
    String[] names = {"hot tier", "ZFS defaults", "plain directory"};
    double peer = medians.getLast();
    for (int i = 0; i < names.length; i++) {
      report.figure(
          THROUGHPUT,
          work + ", " + names[i],
          pins,
          medians.get(i),
          "/s",
          null,
          String.format(Locale.ROOT, "%.2f of a plain directory", medians.get(i) / peer));
    }
  }

  private static void fill(Database database, long pins) {
    Collection collection = database.collection("pins");
    for (long from = 0; from < pins; from += BATCH) {
      put(collection, from, Math.min(pins, from + BATCH));
    }
    database.sync();
  }

  private static void put(Collection collection, long from, long to) {
    for (long i = from; i < to; i++) {
      collection.with(Durability.BUFFERED).put(PinLines.cid(i), new PinLines(false).line(i));
    }
  }

  private record Writing(Database database, Durability durability, AtomicLong next)
      implements InTurn.Way {

    Writing(Database database, Durability durability) {
      this(database, durability, new AtomicLong(1L << 40));
    }

    @Override
    public double run() throws IOException, InterruptedException {
      Collection collection = database.collection("pins").with(durability);
      AtomicLong done = new AtomicLong();
      long start = System.nanoTime();
      long end = start + (long) (ROUND_SECONDS * NANOS);
      Crew.run(
          WRITERS,
          (_, crew) -> {
            while (System.nanoTime() < end && !crew.hasFailed()) {
              long number = next.getAndIncrement();
              collection.put(PinLines.cid(number), new PinLines(false).line(number));
              done.incrementAndGet();
            }
          });
      return done.get() * (double) NANOS / (System.nanoTime() - start);
    }
  }

  private record Reading(Database database, long pins) implements InTurn.Way {

    @Override
    public double run() {
      Collection collection = database.collection("pins");
      long start = System.nanoTime();
      long end = start + (long) (ROUND_SECONDS * NANOS);
      long done = 0;
      for (long i = 1; System.nanoTime() < end; i++) {
        // Far from one to the next.
        if (collection.get(PinLines.cid(i * 7_919 % pins)) == null) {
          throw new IllegalStateException("a pin is missing");
        }
        done++;
      }
      return done * (double) NANOS / (System.nanoTime() - start);
    }
  }
}
