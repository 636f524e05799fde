package dev.pinfold.fleet.world;

import dev.pinfold.fleet.scenario.Scenario;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// The server configuration, from a scenario's `set NAME VALUE` steps.
record Settings(Duration reallocateAfter, int servers, int attempts) {
  private static final int ENDLESS = 1_000;

  static Settings of(Scenario scenario) {
    Map<String, Integer> values =
        new HashMap<>(Map.of("reallocate-after", 0, "servers", 1, "attempts", ENDLESS));
    for (String step : scenario.steps()) {
      String[] words = step.split(" ", -1);
      if (words[0].equals("set")
          && (words.length != 3 || values.replace(words[1], Integer.valueOf(words[2])) == null)) {
        throw new IllegalArgumentException("invalid setting: " + step);
      }
    }
    return new Settings(
        Duration.ofSeconds(values.get("reallocate-after")),
        values.get("servers"),
        values.get("attempts"));
  }

  boolean attemptsCanRunOut() {
    return attempts < ENDLESS;
  }
}
