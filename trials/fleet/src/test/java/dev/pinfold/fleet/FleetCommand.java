package dev.pinfold.fleet;

import dev.pinfold.fleet.runtime.Patch;
import dev.pinfold.fleet.runtime.Scheduler;
import dev.pinfold.fleet.scenario.Generator;
import dev.pinfold.fleet.scenario.Scenario;
import dev.pinfold.fleet.scenario.Violation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// The command `./dev fleet`. Exits with 1 if a scenario fails, and with 2 on invalid arguments.
public final class FleetCommand {
  private static final int PROGRESS_INTERVAL = 250;
  private static final String USAGE =
      """
      Usage: ./dev fleet [OPTIONS] SEED | FIRST..LAST | FILE | 'STEP; STEP; ...'  (one or more)
        --strict       draw the seeds without lying hosts
        --trace        print all steps, requests, commits and log lines
        --no-shrink    report failures without shrinking them
        --stop-after N stop after N failures
        --mutant NAME  revert one fix first:""";

  private final List<Stream<Scenario>> scenarios = new ArrayList<>();
  private final List<Patch> mutation = new ArrayList<>();
  private final Map<Scenario, Path> files = new HashMap<>();
  private final long start = System.nanoTime();
  private int finished;
  private int failed;
  private int failuresMax = Integer.MAX_VALUE;
  private Generator.Profile profile = Generator.Profile.LYING;
  private boolean trace;
  private boolean shrink = true;

  private FleetCommand(Iterator<String> arguments) throws IOException {
    while (arguments.hasNext()) {
      String argument = arguments.next();
      switch (argument) {
        case "--strict" -> profile = Generator.Profile.STRICT;
        case "--trace" -> trace = true;
        case "--no-shrink" -> shrink = false;
        case "--stop-after" ->
            failuresMax = Integer.parseInt(arguments.hasNext() ? arguments.next() : "");
        case "--mutant" ->
            mutation.addAll(Mutant.valueOf(arguments.hasNext() ? arguments.next() : "").patches());
        default -> scenarios.add(scenarios(argument));
      }
    }
    if (scenarios.isEmpty()) {
      throw new IllegalArgumentException("no seed or sequence was given");
    }
  }

  private Stream<Scenario> scenarios(String argument) throws IOException {
    Matcher range = Pattern.compile("(\\d+)(?:\\.\\.(\\d+))?").matcher(argument);
    if (range.matches()) {
      long first = Long.parseLong(range.group(1));
      long last = range.group(2) == null ? first : Long.parseLong(range.group(2));
      if (last < first) {
        throw new IllegalArgumentException("the range is empty: " + argument);
      }
      return LongStream.rangeClosed(first, last).mapToObj(seed -> Generator.draw(seed, profile));
    }
    if (!argument.contains(";") && !Files.isRegularFile(Path.of(argument))) {
      throw new IllegalArgumentException("unknown option or file: " + argument);
    }
    if (argument.contains(";")) {
      return Stream.of(Scenario.parse(argument));
    }
    Scenario stored = Scenario.parse(Files.readString(Path.of(argument)));
    files.put(stored, Path.of(argument).getFileName());
    return Stream.of(stored);
  }

  public static void main(String[] arguments) throws IOException {
    FleetCommand command;
    try {
      command = new FleetCommand(List.of(arguments).iterator());
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage() + "\n" + USAGE + " " + Arrays.toString(Mutant.values()));
      System.exit(2);
      return;
    }
    System.exit(command.run() ? 0 : 1);
  }

  private boolean run() {
    Simulator simulator = new Simulator(mutation);
    scenarios.stream()
        .flatMap(Function.identity())
        .takeWhile(_ -> failed < failuresMax)
        .forEach(
            scenario -> {
              if (finished > 0 && finished % PROGRESS_INTERVAL == 0) {
                printCounts();
              }
              failed += passes(simulator, scenario) ? 0 : 1;
              finished++;
            });
    printCounts();
    return failed == 0;
  }

  private void printCounts() {
    System.out.printf(
        "%d scenarios, %d failed, %d s%n",
        finished, failed, (System.nanoTime() - start) / Scheduler.SECOND);
  }

  private boolean passes(Simulator simulator, Scenario scenario) {
    Violation violation =
        simulator.run(scenario, trace ? System.out::println : null, null).orElse(null);
    if (violation == null) {
      return true;
    }
    System.out.println(
        (files.containsKey(scenario) ? files.get(scenario) : "seed " + scenario.seed())
            + ": "
            + (shrink && !trace ? simulator.explain(scenario, violation) : violation.getMessage()));
    if (violation.getCause() != null) {
      violation.getCause().printStackTrace(System.out);
    }
    return false;
  }
}
