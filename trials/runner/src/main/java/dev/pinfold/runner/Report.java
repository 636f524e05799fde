package dev.pinfold.runner;

import static java.nio.file.StandardOpenOption.APPEND;

import dev.pinfold.runner.Result.Finding;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/// Prints the progress of a run, and writes its reports.
///
/// `classes.tsv` and `suites.tsv` gain a line as soon as a class or suite has finished.
/// `summary.txt` lists the skipped tests and ends with the failed ones.
final class Report {
  private static final class Totals {
    int classesLeft;
    int tests;
    boolean failed;
    boolean incomplete;
    Duration wall = Duration.ZERO;
    Duration cpu = Duration.ZERO;

    String status() {
      return failed ? "failed" : incomplete ? "incomplete" : "passed";
    }
  }

  private final Path directory;
  private final List<Pattern> expectedSkips;
  private final boolean allowSkips;
  private final PrintStream out;
  private final Map<Suite, Totals> suites = new EnumMap<>(Suite.class);
  private final List<String> skips = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();
  private int classes;
  private int finished;

  /// Starts an empty report.
  ///
  /// @param allowSkips whether an unexpected skip makes its suite incomplete instead of failed
  Report(Path directory, List<Pattern> expectedSkips, boolean allowSkips, PrintStream out)
      throws IOException {
    this.directory = Files.createDirectories(directory);
    this.expectedSkips = expectedSkips;
    this.allowSkips = allowSkips;
    this.out = out;
    Files.writeString(
        directory.resolve("classes.tsv"),
        "suite\tmodule\tclass\ttests\tfailed\tskipped\twall_ms\tcpu_ms\n");
    Files.writeString(directory.resolve("suites.tsv"), "suite\tstatus\ttests\twall_s\tcpu_s\n");
  }

  void expect(Job job) {
    classes++;
    totals(job.suite()).classesLeft++;
  }

  /// Fails the suite if none of the expected jobs belongs to it.
  void requireTests(Suite suite) throws IOException {
    if (totals(suite).classesLeft == 0) {
      fail(suite, "no tests were found");
      finish(suite);
    }
  }

  Path logOf(Job job) {
    return directory.resolve(
        job.suite() + "/" + job.module().name() + "/" + job.className() + ".log");
  }

  void add(Job job, Result result, Duration wall) throws IOException {
    out.printf(
        Locale.ROOT,
        "[%d/%d] %s: %d tests, %.1f s, %.1f s CPU%n",
        ++finished,
        classes,
        job,
        result.tests(),
        wall.toMillis() / 1e3,
        result.cpu().toMillis() / 1e3);
    Totals totals = totals(job.suite());
    result.failures().forEach(failure -> fail(job.suite(), failure.toString()));
    if (!result.failures().isEmpty()) {
      out.println("  The output and stack traces are in " + logOf(job));
    }
    for (Finding skip : result.skips()) {
      boolean expected =
          expectedSkips.stream().anyMatch(pattern -> pattern.matcher(skip.toString()).find());
      totals.incomplete |= !expected;
      if (expected || allowSkips) {
        skips.add("skipped " + job.suite() + " " + skip);
      } else {
        fail(job.suite(), skip + " (unexpected skip; see --allow-skips)");
      }
    }
    totals.tests += result.tests();
    totals.wall = totals.wall.plus(wall);
    totals.cpu = totals.cpu.plus(result.cpu());
    append(
        "classes.tsv",
        List.of(
            job.suite(),
            job.module().name(),
            job.className(),
            result.tests(),
            result.failures().size(),
            result.skips().size(),
            wall.toMillis(),
            result.cpu().toMillis()));
    if (--totals.classesLeft == 0) {
      finish(job.suite());
    }
  }

  /// Writes the summary, and returns whether the run has passed.
  boolean summarize() throws IOException {
    List<String> lines = new ArrayList<>(skips.stream().sorted().toList());
    suites.forEach(
        (suite, totals) ->
            lines.add(
                String.format(
                    Locale.ROOT,
                    "%-10s %-10s %5d tests %6d s %6d s CPU",
                    suite,
                    totals.status(),
                    totals.tests,
                    totals.wall.toSeconds(),
                    totals.cpu.toSeconds())));
    int tests = suites.values().stream().mapToInt(totals -> totals.tests).sum();
    lines.add(
        "Tests run: " + tests + ", Failures: " + failures.size() + ", Skipped: " + skips.size());
    lines.addAll(failures);
    Files.write(directory.resolve("summary.txt"), lines);
    return failures.isEmpty();
  }

  private void fail(Suite suite, String failure) {
    totals(suite).failed = true;
    failures.add("FAILED " + suite + " " + failure);
    out.println(failures.getLast());
  }

  private void finish(Suite suite) throws IOException {
    Totals totals = totals(suite);
    append(
        "suites.tsv",
        List.of(
            suite, totals.status(), totals.tests, totals.wall.toSeconds(), totals.cpu.toSeconds()));
  }

  private Totals totals(Suite suite) {
    return suites.computeIfAbsent(suite, _ -> new Totals());
  }

  private void append(String file, List<Object> fields) throws IOException {
    Files.writeString(
        directory.resolve(file),
        String.join("\t", fields.stream().map(Object::toString).toList()) + "\n",
        APPEND);
  }
}
