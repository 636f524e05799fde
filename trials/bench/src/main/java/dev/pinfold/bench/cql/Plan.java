package dev.pinfold.bench.cql;

import dev.pinfold.bench.Report;
import dev.pinfold.cassandra.RingOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The command-line options of the CQL benchmark.
///
/// @param nodes the size of the ring; each row has at most three replicas
/// @param rounds the number of rounds per variant
/// @param pins the number of pins in a round of the parts `cost` and `batch-cost`
/// @param firstServers the number of servers with which the part `ranges` starts
/// @param servers the most servers of the part `ranges`
/// @param optimized whether the nodes use the optimizing compiler
/// @param heapMegabytes the heap of each node
/// @param baseline the jar of another build for the part `cost`, or null
/// @param data the directory that keeps the backup of the part `restore`, or null
record Plan(
    Set<Part> parts,
    int nodes,
    int rounds,
    int pins,
    int firstServers,
    int servers,
    boolean quick,
    boolean json,
    boolean optimized,
    int heapMegabytes,
    @Nullable String baseline,
    @Nullable Path data) {

  static final String USAGE =
      """
      Usage: ./dev bench-cql [OPTIONS] [PART...]

      Parts: upsert conditional scale-out cost batch-cost ranges restore (default: all).
        --nodes N      Cassandra nodes (3); 1 starts faster, but is less representative
        --rounds N     rounds per comparison (5; with --quick 3)
        --quick        a short smoke test with small data sets
        --pins N       pins in a round of cost or batch-cost (4,000; with --quick 400)
        --servers N    the most servers in ranges and restore (4), whose keyspace has --pins pins
        --first N      the servers with which it starts (1); they double up to --servers
        --data DIR     keep the backup of the part restore there, and reuse it in later runs
        --baseline JAR pinfold.jar of another checkout or package, which the part cost also measures
        --c1           run the nodes without the optimizing compiler, whose warm-up distorts short runs
        --heap MB      heap of each node; with a small one, flushes and compactions distort short runs
        --json         print results as JSON lines on stdout, and everything else on stderr\
      """;

  private static final int PINS_MAX = 1_000_000;
  private static final int NODES_MAX = 16;
  private static final int HEAP_MEGABYTES_MAX = 31 << 10;
  private static final int ROUNDS_MAX = 1_000;

  /// What can be measured.
  enum Part implements Report.Part {
    UPSERT,
    CONDITIONAL,
    SCALE_OUT,
    COST,
    BATCH_COST,
    RANGES,
    RESTORE;

    @Override
    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /// @throws IllegalArgumentException what is wrong with the arguments
  static Plan parse(String[] arguments) {
    Deque<String> words = new ArrayDeque<>(Arrays.asList(arguments));
    Set<Part> parts = EnumSet.noneOf(Part.class);
    boolean quick = words.contains("--quick");
    boolean optimized = !words.contains("--c1");
    int pins = quick ? 400 : 4_000;
    boolean json = false;
    String baseline = null;
    Path data = null;
    int nodes = 3;
    int firstServers = 1;
    int servers = 4;
    int heap = RingOptions.defaults().heapMegabytes();
    int rounds = quick ? 3 : 5;
    while (!words.isEmpty()) {
      String word = words.remove();
      switch (word) {
        case "--quick", "--c1" -> {}
        case "--json" -> json = true;
        case "--baseline" -> baseline = file(word, words);
        case "--data" -> data = directory(word, words);
        case "--pins" -> pins = number(word, words, PINS_MAX);
        case "--first" -> firstServers = number(word, words, NODES_MAX);
        case "--servers" -> servers = number(word, words, NODES_MAX);
        case "--heap" -> heap = number(word, words, HEAP_MEGABYTES_MAX);
        case "--nodes" -> nodes = number(word, words, NODES_MAX);
        case "--rounds" -> rounds = number(word, words, ROUNDS_MAX);
        default -> parts.add(part(word));
      }
    }
    return new Plan(
        parts.isEmpty() ? EnumSet.allOf(Part.class) : parts,
        nodes,
        rounds,
        pins,
        firstServers,
        servers,
        quick,
        json,
        optimized,
        heap,
        baseline,
        data);
  }

  private static Path directory(String option, Deque<String> words) {
    if (words.isEmpty() || !Files.isDirectory(Path.of(words.element()))) {
      throw new IllegalArgumentException(option + " requires an existing directory");
    }
    return Path.of(words.remove()).toAbsolutePath();
  }

  private static String file(String option, Deque<String> words) {
    if (words.isEmpty() || !Files.isRegularFile(Path.of(words.element()))) {
      throw new IllegalArgumentException(option + " requires an existing file");
    }
    return words.remove();
  }

  private static Part part(String word) {
    for (Part part : Part.values()) {
      if (part.word().equals(word)) {
        return part;
      }
    }
    throw new IllegalArgumentException("unknown part or option: " + word);
  }

  private static int number(String option, Deque<String> words, int most) {
    if (words.isEmpty() || !words.element().matches("\\d{1,9}")) {
      throw new IllegalArgumentException(option + " requires a number");
    }
    int number = Integer.parseInt(words.remove());
    if (number < 1 || number > most) {
      throw new IllegalArgumentException(option + " must be from 1 to " + most + ", not " + number);
    }
    return number;
  }
}
