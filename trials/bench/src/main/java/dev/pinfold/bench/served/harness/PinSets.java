package dev.pinfold.bench.served.harness;

import dev.pinfold.base.Disk;
import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.Report;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Creates data directories with pins on demand, and reuses them across parts and runs.
public final class PinSets {

  /// Whose the pins are: the cluster API's owner.
  public static final String OWNER = "cluster";

  /// Pins that are imported first, for an owner of their own, so that no figure is of a cold
  /// virtual machine.
  public static final int WARM_UP = 20_000;

  /// The first number of those.
  private static final long WARM_UP_FROM = 1L << 40;

  private static final String WARM_UP_OWNER = "warm-up";

  private final Plan plan;
  private final Report report;

  public PinSets(Plan plan, Report report) {
    this.plan = plan;
    this.report = report;
  }

  private Path path(int pins, boolean plain) {
    return plan.directory().resolve((plain ? "plain-" : "pins-") + pins);
  }

  private static boolean has(Path set, String mark) {
    return Files.exists(set.resolve(mark));
  }

  private static void mark(Path set, String mark) throws IOException {
    Files.createFile(set.resolve(mark));
  }

  /// Imports a data set from scratch.
  public Importing make(int pins, boolean plain) throws IOException, InterruptedException {
    Path set = path(pins, plain);
    Disk.deleteTree(set);
    report.note(String.format("creating a data set of %,d pins", pins));
    try (ServerProcess server = ServerProcess.start(plan, set)) {
      // Before there are pins: nothing is swept on their account.
      try (SimulatedPeers _ = SimulatedPeers.idle(server)) {
        warmUp(server, new PinLines(plain));
        Importing importing = Importing.run(server, OWNER, new PinLines(plain), 0, pins, report);
        mark(set, "imported");
        return importing;
      }
    }
  }

  private void warmUp(ServerProcess server, PinLines pins)
      throws IOException, InterruptedException {
    RawHttp.ask(
            server.adminPort(), "POST", "/v1/owners", "", "{\"name\":\"" + WARM_UP_OWNER + "\"}")
        .orThrow();
    Importing.run(server, WARM_UP_OWNER, pins, WARM_UP_FROM, WARM_UP, report);
  }

  /// A set whose pins may still wait for their peers; no server runs on it.
  public Path imported(int pins, boolean plain) throws IOException, InterruptedException {
    Path set = path(pins, plain);
    if (!has(set, "imported")) {
      make(pins, plain);
    }
    return set;
  }

  /// A set whose pins are pinned; no server runs on it.
  public Path settled(int pins, boolean plain) throws IOException, InterruptedException {
    if (plan.loaded()) {
      return loaded(pins, plain);
    }
    Path set = imported(pins, plain);
    if (!has(set, "settled")) {
      report.note("reporting the pins as pinned");
      try (ServerProcess server = ServerProcess.start(plan, set);
          SimulatedPeers _ = SimulatedPeers.idle(server)) {
        Settling.all(server, pins, report);
      }
      mark(set, "settled");
    }
    return set;
  }

  private Path loaded(int pins, boolean plain) throws IOException, InterruptedException {
    Path set = Path.of(path(pins, plain) + "-loaded");
    if (!has(set, "settled")) {
      Disk.deleteTree(set);
      PinLines lines = new PinLines(plain);
      load(set, lines, pins, "--pinned");
      try (ServerProcess server = ServerProcess.start(plan, set)) {
        warmUp(server, lines);
        // These stay queued.
        Importing.run(server, OWNER, lines, pins, Settling.RARE, report);
      }
      mark(set, "settled");
    }
    return set;
  }

  /// Returns a set with nothing but the pins of `pinfold load --pinned`. No server has run on it.
  public Path loadedOnly(int pins) throws IOException, InterruptedException {
    Path set = Path.of(path(pins, false) + "-unserved");
    if (!has(set, "loaded")) {
      Disk.deleteTree(set);
      load(set, new PinLines(false), pins, "--pinned");
      mark(set, "loaded");
    }
    return set;
  }

  /// Has `pinfold load` make a store.
  public void load(Path data, PinLines lines, int pins, String... options)
      throws IOException, InterruptedException {
    report.note(String.format("loading %,d pins", pins));
    ServerProcess.run(
        plan,
        LongStream.range(0, pins).mapToObj(lines::line),
        Stream.concat(Stream.of("load", "-", "--data", data.toString()), Stream.of(options))
            .toArray(String[]::new));
  }

  /// A copy of a set that may be changed; it costs nothing until then.
  public Path copy(Path set, String name) throws IOException, InterruptedException {
    Path copy = empty(name);
    Files.createDirectories(copy);
    ServerProcess.run(
        plan,
        "db",
        "checkpoint",
        "--db",
        set.resolve("pins").toString(),
        copy.resolve("pins").toString());
    return copy;
  }

  /// A directory without pins.
  public Path empty(String name) throws IOException {
    Path directory = plan.directory().resolve("changed-" + name);
    Disk.deleteTree(directory);
    return directory;
  }

  /// Returns the size of all files in a directory, which a running server may be changing. A file
  /// with several hard links, as in a checkpoint, counts once.
  public static long bytes(Path directory) throws IOException {
    Map<Object, Long> sizes = new HashMap<>();
    Files.walkFileTree(
        directory,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            sizes.put(Objects.requireNonNullElse(attributes.fileKey(), file), attributes.size());
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
            return e instanceof NoSuchFileException
                ? FileVisitResult.CONTINUE
                : super.visitFileFailed(file, e);
          }
        });
    return sizes.values().stream().mapToLong(Long::longValue).sum();
  }
}
