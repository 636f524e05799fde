package dev.pinfold.fleet.scenario;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// A sequence of steps such as `pin alice a 2 3`, and the seed of the thread schedule.
public record Scenario(long seed, List<String> steps) {

  /// Parses steps separated by line breaks or semicolons. `#` starts a comment, and `seed N` sets
  /// the seed.
  public static Scenario parse(String text) {
    long seed = 0;
    List<String> steps = new ArrayList<>();
    for (String line : text.replaceAll("#.*", "").split("[;\n]", -1)) {
      String step = line.strip().replaceAll("\\s+", " ");
      if (step.startsWith("seed ")) {
        seed = Long.parseLong(step.substring(5));
      } else if (!step.isEmpty()) {
        steps.add(step);
      }
    }
    return new Scenario(seed, steps);
  }

  /// Returns these steps with `count` consecutive seeds.
  public Stream<Scenario> schedules(int count) {
    return LongStream.range(seed, seed + count).mapToObj(other -> new Scenario(other, steps));
  }

  @Override
  public String toString() {
    return "seed " + seed + "; " + String.join("; ", steps);
  }
}
