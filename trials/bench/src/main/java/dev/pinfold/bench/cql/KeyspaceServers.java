package dev.pinfold.bench.cql;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Export;
import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.base.Disk;
import dev.pinfold.bench.Crew;
import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.pins.Share;
import dev.pinfold.systems.Poll;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The server processes of one keyspace, with all features but the search index.
final class KeyspaceServers implements AutoCloseable {
  private static final String STATEMENTS = "pinfold_cql_statement_seconds_count";

  /// Something that happens while statements are counted.
  interface Action {
    void run() throws IOException, InterruptedException;
  }

  private final BenchRing ring;
  private final String keyspace;
  private final Plan optimized;
  private final Plan commands;
  private final Path key;
  private final Path archive;
  private final List<ServerProcess> servers = new ArrayList<>();

  KeyspaceServers(BenchRing ring, String keyspace, Path archive) throws IOException {
    Runtime.getRuntime().addShutdownHook(new Thread(ServerProcess::killAll));
    this.archive = archive;
    this.ring = ring;
    this.keyspace = keyspace;
    this.optimized = Plan.parse(new String[] {"--data", ring.directory().toString()}, Set.of());
    this.commands = optimized.withJvmOption("-XX:TieredStopAtLevel=1");
    this.key = ring.directory().resolve("webhooks.key");
    Disk.replace(key, "5a".repeat(32).getBytes(StandardCharsets.US_ASCII));
  }

  /// Loads pins into the empty keyspace.
  void load(int pins) throws Exception {
    Path input = ring.directory().resolve("pins.json");
    PinLines lines = new PinLines(false);
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(input))) {
      for (int number = 0; number < pins; number++) {
        out.write(lines.line(number));
      }
    }
    ring.open(keyspace, 1).close();
    inShares(1, keyspace, "load", "--pinned", input.toString());
  }

  /// Waits for the first full backup.
  Export awaitBackup() throws IOException, InterruptedException {
    try (Archive opened = new Archive(new DirectoryTarget(archive), null)) {
      Poll.every(1_000, Duration.ofHours(2))
          .until("the backup is complete", () -> !Export.list(opened).isEmpty());
      return Export.list(opened).getFirst();
    }
  }

  int count() {
    return servers.size();
  }

  ServerProcess first() {
    return servers.getFirst();
  }

  ServerProcess last() {
    return servers.getLast();
  }

  /// Starts another server, and waits until it is ready.
  void add() throws IOException {
    List<String> options = new ArrayList<>(List.of(ring.serverOptions(keyspace)));
    Stream.of(
            "backup.to=" + archive,
            "backup.content.to=" + archive + "-content",
            "backup.verify-every=0s",
            "webhooks.allowed-networks=127.0.0.0/8",
            "webhooks.key-file=" + key,
            "gateway.listen=127.0.0.1:" + ServerProcess.freePorts(1)[0],
            "search.index=never",
            "reallocate-after=1m",
            "repair.transfers=1000")
        .forEach(setting -> options.add("--set=" + setting));
    Path data = ring.directory().resolve(keyspace + "-" + count());
    servers.add(ServerProcess.start(commands, data, options.toArray(String[]::new)));
  }

  void killLast() throws InterruptedException {
    servers.removeLast().kill();
  }

  /// Runs a command on a keyspace in several processes, each with its `--share`.
  void inShares(int shares, String target, String... command) throws Exception {
    // Only a process that has all pins runs long enough for the optimizing compiler.
    Plan plan = shares == 1 ? optimized : commands;
    Crew.run(
        shares,
        (index, _) -> {
          List<String> words = new ArrayList<>(List.of(command));
          words.addAll(List.of(ring.serverOptions(target)));
          words.add("--share=" + new Share(index, shares));
          words.add("--data=" + ring.directory().resolve(target + "-work"));
          try {
            ServerProcess.run(plan, words.toArray(String[]::new));
          } catch (IllegalStateException e) {
            // The other shares would wait for this one, and their failures can hide its cause.
            System.err.println(e.getMessage());
            ServerProcess.killAll();
            throw e;
          }
        });
  }

  /// Returns how many of some statements each server sends during an action.
  double[] during(Predicate<String> labels, Action action)
      throws IOException, InterruptedException {
    double[] before = statements(labels);
    action.run();

    double[] after = statements(labels);
    Arrays.setAll(after, i -> after[i] - before[i]);
    return after;
  }

  /// Returns how many of some statements each server has sent since its start.
  double[] statements(Predicate<String> labels) throws IOException {
    double[] sums = new double[count()];
    for (int i = 0; i < sums.length; i++) {
      sums[i] =
          servers.get(i).scrape().samples(STATEMENTS).entrySet().stream()
              .filter(sample -> labels.test(sample.getKey()))
              .mapToDouble(Map.Entry::getValue)
              .sum();
    }
    return sums;
  }

  @Override
  public void close() {
    servers.forEach(ServerProcess::close);
  }
}
