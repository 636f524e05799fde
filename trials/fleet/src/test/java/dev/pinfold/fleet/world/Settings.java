package dev.pinfold.fleet.world;

import dev.pinfold.fleet.scenario.Scenario;
import dev.pinfold.pins.service.ServiceSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// The server configuration, from a scenario's `set NAME VALUE` steps.
///
/// @param uploadHost the number of the host whose daemon receives uploads; 0 for a separate daemon
/// @param racks whether replicas are spread over racks
/// @param transfers the limit on repairs in flight to one peer
/// @param contentKept the retention period of the content backup; zero if there is no such backup
/// @param embedded whether the pins are in the real embedded store, and not in memory
record Settings(
    Duration reallocateAfter,
    int servers,
    int attempts,
    int uploadHost,
    boolean racks,
    int gcWatermark,
    int transfers,
    Duration contentKept,
    boolean embedded) {
  private static final int ENDLESS = 1_000;

  static Settings of(Scenario scenario) {
    Map<String, Integer> values = new HashMap<>();
    for (String step : scenario.steps()) {
      String[] words = step.split(" ", -1);
      if (words[0].equals("set")) {
        if (words.length != 3) {
          throw new IllegalArgumentException("invalid setting: " + step);
        }
        values.put(words[1], Integer.valueOf(words[2]));
      }
    }
    int reallocateAfter = take(values, "reallocate-after", 0);
    Settings settings =
        new Settings(
            reallocateAfter < 0
                ? ServiceSettings.DEFAULT.reallocateAfter()
                : Duration.ofSeconds(reallocateAfter),
            take(values, "servers", 1),
            take(values, "attempts", ENDLESS),
            take(values, "upload-host", 0),
            take(values, "racks", 0) > 0,
            take(values, "gc-watermark", 0),
            take(values, "transfers", 128),
            Duration.ofSeconds(take(values, "content-backup", 0)),
            take(values, "embedded", 0) > 0);
    if (!values.isEmpty()) {
      throw new IllegalArgumentException("unknown settings: " + values.keySet());
    }
    return settings;
  }

  private static int take(Map<String, Integer> values, String name, int fallback) {
    Integer value = values.remove(name);
    return value == null ? fallback : value;
  }

  boolean attemptsCanRunOut() {
    return attempts < ENDLESS;
  }
}
