package dev.pinfold.bench.endurance;

import dev.pinfold.bench.served.harness.Plan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The command-line options of the endurance benchmark.
///
/// @param plan the options that it shares with the other server benchmarks
/// @param cluster whether three members serve, instead of one server
/// @param failoverMinutes the interval between kills of the leader
/// @param out the directory for the table and the plot
/// @param baseline the jar of a build to compare with, or null
/// @param overload whether to measure the behavior at twice the peak rate
record Options(
    Plan plan,
    int minutes,
    boolean cluster,
    int failoverMinutes,
    Path out,
    @Nullable Path baseline,
    boolean overload) {

  static final String USAGE =
      """
      Usage: ./dev bench-endurance [OPTIONS]

        --minutes N    the duration of the load (120; with --quick 3)
        --cluster      run three members, and kill the leader periodically
        --failover N   minutes between two kills of the leader (10; with --quick 1)
        --pins N       pins in the store (10,000,000; with --quick 50,000)
        --rate N       requests per second (default: half the peak rate, which is measured first)
        --out DIR      where to write minutes.csv, minutes.svg and slow.csv (target/endurance)
        --quick        a short smoke test with a small store

      Either or both of these options replace the endurance run:
        --against JAR  compare startup, CPU time and memory with the pinfold.jar of another build;
                       each build gets --minutes (2) of load at --rate (395)
        --overload     offer twice the peak rate
      --data, --json, --jvm, --jfr and --jar are those of ./dev bench-pins.\
      """;

  /// @throws IllegalArgumentException if an option is unknown or has an invalid value
  static Options parse(String[] arguments) throws IOException {
    Deque<String> words = new ArrayDeque<>(List.of(arguments));
    boolean quick = words.contains("--quick");
    Path baseline = null;
    boolean overload = false;
    int minutes = words.contains("--against") ? 2 : quick ? 3 : 120;
    int failoverMinutes = quick ? 1 : 10;
    boolean cluster = false;
    Path out = Path.of("target", "endurance");
    List<String> shared = new ArrayList<>();
    while (!words.isEmpty()) {
      String word = words.remove();
      switch (word) {
        case "--minutes" -> minutes = positive(word, words);
        case "--failover" -> failoverMinutes = positive(word, words);
        case "--cluster" -> cluster = true;
        case "--against" -> baseline = Path.of(value(word, words));
        case "--overload" -> overload = true;
        case "--out" -> out = Path.of(value(word, words));
        default -> shared.add(word);
      }
    }
    if (baseline != null && (cluster || !Files.isRegularFile(baseline))) {
      throw new IllegalArgumentException("--against needs an existing jar, and excludes --cluster");
    }
    Plan plan = Plan.parse(shared.toArray(String[]::new), Set.of());
    return new Options(plan, minutes, cluster, failoverMinutes, out, baseline, overload);
  }

  private static String value(String option, Deque<String> words) {
    if (words.isEmpty()) {
      throw new IllegalArgumentException(option + " requires a value");
    }
    return words.remove();
  }

  private static int positive(String option, Deque<String> words) {
    String value = value(option, words);
    if (!value.matches("[1-9]\\d{0,5}")) {
      throw new IllegalArgumentException(option + " requires a positive number, not " + value);
    }
    return Integer.parseInt(value);
  }
}
