package dev.pinfold.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Runs suites on a built checkout, and writes the reports to `target/test-reports`.
public final class Runner {
  private Runner() {}

  /// Takes the arguments `ROOT DURATIONS_FILE MODULE,... SUITE,... [OPTION...]`. An option is
  /// `--allow-skips`, `-Dtest=CLASS,...`, `--only=SUITE:MODULE,...` or an option for the test JVMs.
  /// `--only` restricts the suites to some modules, except for the quick suite.
  public static void main(String[] arguments)
      throws IOException, InterruptedException, ExecutionException {
    System.exit(run(List.of(arguments)) ? 0 : 1);
  }

  static boolean run(List<String> arguments)
      throws IOException, InterruptedException, ExecutionException {
    Path root = Path.of(arguments.get(0));
    Durations durations =
        new Durations(Path.of(arguments.get(1)), root.resolve("etc/test-durations.properties"));
    List<Suite> suites = split(arguments.get(3)).map(Suite::named).distinct().toList();
    List<String> options = new ArrayList<>(arguments.subList(4, arguments.size()));
    boolean allowSkips = options.removeIf("--allow-skips"::equals);
    List<String> names = values(options, "-Dtest=");
    List<String> only = values(options, "--only=");
    options.removeIf(option -> option.startsWith("--only="));

    List<Job> jobs = new ArrayList<>();
    for (String module : split(arguments.get(2)).toList()) {
      List<Suite> selected =
          suites.stream()
              .filter(
                  suite ->
                      only.isEmpty() || suite == Suite.QUICK || only.contains(suite + ":" + module))
              .toList();
      jobs.addAll(
          new TestModule(root, module)
              .discover(
                  selected,
                  type -> names.isEmpty() || names.stream().anyMatch(name -> hasName(type, name))));
    }
    for (String name : names) {
      if (jobs.stream().noneMatch(job -> hasName(job.className(), name))) {
        System.err.println("./dev: no class \"" + name + "\" has tests in " + suites);
        return false;
      }
    }
    Report report =
        new Report(
            root.resolve("target/test-reports"), expectedSkips(root), allowSkips, System.out);
    jobs.forEach(report::expect);
    if (names.isEmpty()) {
      for (Suite suite : suites) {
        report.requireTests(suite);
      }
    }
    new Scheduler(jobs, options, durations, report).run();
    return report.summarize();
  }

  private static List<String> values(List<String> options, String prefix) {
    return options.stream()
        .filter(option -> option.startsWith(prefix))
        .flatMap(option -> split(option.substring(prefix.length())))
        .toList();
  }

  private static boolean hasName(String className, String name) {
    return ("." + className).endsWith("." + name);
  }

  private static Stream<String> split(String list) {
    return Stream.of(list.split(",", -1));
  }

  private static List<Pattern> expectedSkips(Path root) throws IOException {
    return Files.readAllLines(root.resolve("etc/expected-skips.txt")).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .map(Pattern::compile)
        .toList();
  }
}
