package dev.pinfold.node.doctor;

import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.http.json.JsonValue;
import java.util.List;

/// Suggests the upgrade of a pin store that has an older format.
final class FormatCheck {
  private static final String SUBJECT = "store format";

  private FormatCheck() {}

  static List<Finding> examine(RunningServer server) {
    return server.ask("/v1/statistics", SUBJECT, "pinfold peer ls", FormatCheck::judge);
  }

  private static List<Finding> judge(JsonValue statistics) {
    JsonValue format = statistics.asObject().optional("store_format");
    if (format == null) {
      return List.of();
    }
    String found = "the pin store has format " + format.asLong();
    if (format.asLong() < Engine.FORMAT_MAX) {
      return List.of(
          Finding.warning(
              SUBJECT,
              found + ", which writes twice as much as format 5",
              "when you no longer need to roll back to an earlier release, set `store-format: 5`"
                  + " on every server and restart it"));
    }
    boolean converting = statistics.asObject().required("store_converting").asBool();
    return List.of(Finding.ok(SUBJECT, found + (converting ? "; the conversion is running" : "")));
  }
}
