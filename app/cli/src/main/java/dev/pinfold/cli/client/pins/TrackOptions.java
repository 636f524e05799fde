package dev.pinfold.cli.client.pins;

import dev.pinfold.cli.command.Json;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The settings of a tracked name.
final class TrackOptions {

  @Option(
      names = "--interval",
      paramLabel = "TIME",
      description = "The time between resolutions of a tracked name (initially 5m).")
  @Nullable String interval;

  @Option(
      names = "--keep",
      paramLabel = "N",
      description =
          "The number of complete versions of a tracked name to keep, including the current one"
              + " (initially 1).")
  @Nullable Integer keep;

  /// Returns the JSON fields of the options that were given.
  Map<String, Object> fields() {
    return Json.given("interval", interval, "keep", keep);
  }
}
