package dev.pinfold.fleet.world;

import dev.pinfold.fleet.scenario.Scenario;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// The server configuration, from a scenario's `set NAME VALUE` steps.
///
/// @param uploadHost the number of the host whose daemon receives uploads; 0 for a separate daemon
/// @param racks whether replicas are spread over racks
/// @param transfers the limit on repairs in flight to one peer
/// @param contentKept the retention period of the content backup; zero if there is no such backup
record Settings(
    Duration reallocateAfter,
    int servers,
    int attempts,
    int uploadHost,
    boolean racks,
    int gcWatermark,
    int transfers,
    Duration contentKept) {
  private static final int ENDLESS = 1_000;

  static Settings of(Scenario scenario) {
    Map<String, Integer> values =
        new HashMap<>(
            Map.of(
                "reallocate-after",
                0,
                "servers",
                1,
                "attempts",
                ENDLESS,
                "upload-host",
                0,
                "racks",
                0,
                "gc-watermark",
                0,
                "transfers",
                128,
                "content-backup",
                0));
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
        values.get("attempts"),
        values.get("upload-host"),
        values.get("racks") > 0,
        values.get("gc-watermark"),
        values.get("transfers"),
        Duration.ofSeconds(values.get("content-backup")));
  }

  boolean attemptsCanRunOut() {
    return attempts < ENDLESS;
  }
}
