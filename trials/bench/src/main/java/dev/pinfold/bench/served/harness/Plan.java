package dev.pinfold.bench.served.harness;

import dev.pinfold.bench.Report;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The command-line options of the server benchmarks.
///
/// @param parts the parts, in execution order
/// @param sizes the data set sizes, ascending
/// @param peerPins the maximum number of pins that PostgreSQL imports; 0 to skip the comparison
/// @param uploadMebibytes the size of the file in the part `upload`
/// @param directory where the data sets are stored
/// @param keep whether to keep the directory afterwards
/// @param loaded whether settled data sets, and those of the part `load`, are built with `pinfold
///     load --pinned`
/// @param plain whether the parts `import` and `load` omit names and metadata
/// @param jvm additional JVM options for the server
/// @param jfr the directory for Flight Recorder recordings, or null
public record Plan(
    Set<Part> parts,
    List<Integer> sizes,
    int peerPins,
    int uploadMebibytes,
    Path directory,
    boolean keep,
    boolean quick,
    boolean json,
    boolean loaded,
    boolean plain,
    List<String> jvm,
    @Nullable Path jfr,
    @Nullable Double rate,
    Path jar) {

  public static final String USAGE =
      """
      Usage: ./dev bench-pins [OPTIONS] [PART...]

      Parts: import load post post-loaded lists memory export start disk backup search feeds health fleet growth shards
             cql-load cql-sstables
             cluster                         needs etcd
             sinks drivers queries           need micromamba
             pinning drain                   need Kubo
             gateway                         needs Kubo and nginx
             content-backup                  needs Kubo and MinIO
             upload                          needs Kubo, and free disk space of five times the file
             ipfs-cluster ipfs-cluster-writes ipfs-cluster-large
                                             need IPFS Cluster and a network namespace
      The default is all parts.
        --pins N       pins in the large data set (10,000,000; with --quick 50,000)
        --small N      pins in the small data set (100,000; with --quick 10,000)
        --data DIR     keep the data sets in DIR, and reuse existing ones
        --loaded       build settled data sets with "pinfold load --pinned", which is much faster and
                       leaves them compacted; also applies to the part load
        --plain        omit names and metadata in the parts import and load
        --peer-pins N  maximum pins for PostgreSQL, and documents for the part queries (1,000,000; with --quick 20,000);
                       0 skips PostgreSQL
        --upload-mib N file size for the part upload, in MiB (2,048; with --quick 64)
        --rate N       POST rate for the latency measurement (default: half the maximum)
        --quick        a short smoke test with small data sets
        --json         print results as JSON lines on stdout, and everything else on stderr
        --jvm OPTION   an additional JVM option for the server, such as --jvm -XX:+UseSerialGC
        --jfr DIR      record each server with Java Flight Recorder
        --jar FILE     pinfold.jar of a checkout or an installed package (default: this checkout's)\
      """;

  /// What can be measured.
  public enum Part implements Report.Part {
    IMPORT,
    LOAD,
    CQL_LOAD,
    CQL_SSTABLES,
    LISTS,
    MEMORY,
    EXPORT,
    START,
    DISK,
    BACKUP,
    CLUSTER,
    SHARDS,
    SEARCH,
    FEEDS,
    SINKS,
    DRIVERS,
    QUERIES,
    HEALTH,
    FLEET,
    DRAIN,
    GATEWAY,
    CONTENT_BACKUP,
    UPLOAD,
    GROWTH,
    PINNING,
    IPFS_CLUSTER,
    IPFS_CLUSTER_WRITES,
    IPFS_CLUSTER_LARGE,
    POST,
    POST_LOADED;

    @Override
    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /// Parses the arguments.
  ///
  /// @param known the parts that the arguments may name; all of them run by default
  /// @throws IllegalArgumentException if an argument is unknown or has an invalid value
  public static Plan parse(String[] arguments, Set<Part> known) throws IOException {
    Deque<String> words = new ArrayDeque<>(Arrays.asList(arguments));
    Set<Part> parts = new LinkedHashSet<>();
    List<String> jvm = new ArrayList<>();
    boolean quick = words.contains("--quick");
    boolean loaded = words.contains("--loaded");
    boolean plain = words.contains("--plain");
    boolean json = false;
    int pins = quick ? 50_000 : 10_000_000;
    int small = quick ? 10_000 : 100_000;
    int peerPins = quick ? 20_000 : 1_000_000;
    int uploadMebibytes = quick ? 64 : 2_048;
    Path data = null;
    Path jfr = null;
    Path jar = null;
    Double rate = null;
    while (!words.isEmpty()) {
      String word = words.remove();
      switch (word) {
        case "--quick", "--loaded", "--plain" -> {}
        case "--json" -> json = true;
        case "--pins" -> pins = number(words);
        case "--small" -> small = number(words);
        case "--peer-pins" -> peerPins = number(words);
        case "--upload-mib" -> uploadMebibytes = number(words);
        case "--rate" -> rate = (double) number(words);
        case "--data" -> data = Path.of(value(words)).toAbsolutePath();
        case "--jfr" -> jfr = Path.of(value(words)).toAbsolutePath();
        case "--jar" -> jar = Path.of(value(words));
        case "--jvm" -> jvm.add(value(words));
        default -> parts.add(part(word, known));
      }
    }
    Path directory = data == null ? Files.createTempDirectory("pinfold-served") : data;
    Files.createDirectories(directory);
    return new Plan(
        parts.isEmpty() ? known : parts,
        small < pins ? List.of(small, pins) : List.of(pins),
        peerPins,
        uploadMebibytes,
        directory,
        data != null,
        quick,
        json,
        loaded,
        plain,
        List.copyOf(jvm),
        jfr,
        rate,
        jar == null ? builtJar() : jar);
  }

  private static Part part(String word, Set<Part> known) {
    for (Part part : known) {
      if (part.word().equals(word)) {
        return part;
      }
    }
    throw new IllegalArgumentException("unknown part or option: " + word);
  }

  private static String value(Deque<String> words) {
    if (words.isEmpty()) {
      throw new IllegalArgumentException("the last option requires a value");
    }
    return words.remove();
  }

  private static int number(Deque<String> words) {
    return Integer.parseInt(value(words).replaceAll("[_,]", ""));
  }

  /// The jar that the build beside these classes makes.
  private static Path builtJar() {
    try {
      Path classes =
          Path.of(Plan.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      return classes.resolve("../../../../app/cli/target/pinfold.jar").normalize();
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Returns the jar's directory.
  Path folder() {
    return jar.toAbsolutePath().resolveSibling(".").normalize();
  }

  /// Returns whether the jar belongs to an installed package instead of a checkout.
  boolean isInstalled() {
    return Files.exists(folder().resolve("launch.sh"));
  }

  /// Returns the `pinfold` script that users run.
  public Path launcher() {
    return folder().resolve(isInstalled() ? "../bin/pinfold" : "../../../pinfold").normalize();
  }

  /// The number of pins in the large set.
  public int pins() {
    return sizes.getLast();
  }

  /// How long one measurement of latencies takes.
  public Duration phase() {
    return Duration.ofSeconds(quick ? 3 : 15);
  }

  /// Returns this plan for another build, whose data sets are in a subdirectory.
  public Plan forBaseline(Path otherJar) {
    return new Plan(
        parts,
        sizes,
        peerPins,
        uploadMebibytes,
        directory.resolve("baseline"),
        keep,
        quick,
        json,
        loaded,
        plain,
        jvm,
        jfr,
        rate,
        otherJar);
  }

  /// Returns this plan with a JVM option for its servers, which the user's options override.
  public Plan withJvmOption(String option) {
    List<String> options = new ArrayList<>(jvm);
    options.addFirst(option);
    return new Plan(
        parts,
        sizes,
        peerPins,
        uploadMebibytes,
        directory,
        keep,
        quick,
        json,
        loaded,
        plain,
        options,
        jfr,
        rate,
        jar);
  }
}
