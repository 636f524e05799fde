package dev.pinfold.node.doctor;

import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.http.json.JsonValue;
import java.util.List;

/// Reports the format of the pin store, and an unfinished upgrade.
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
              found + ", because not every member has been upgraded from 1.0.0",
              "upgrade and start the remaining members; `pinfold cluster status -o wide` shows their formats"));
    }
    boolean converting = statistics.asObject().required("store_converting").asBool();
    return List.of(Finding.ok(SUBJECT, found + (converting ? "; the conversion is running" : "")));
  }
}
