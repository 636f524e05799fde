package dev.pinfold.node.doctor;

import dev.pinfold.http.json.JsonValue;
import java.util.ArrayList;
import java.util.List;

/// Checks the feed status of a running server.
final class FeedCheck {
  static final String SUBJECT = "feeds";

  private FeedCheck() {}

  /// @param answer the response to `GET /v1/feeds`
  static List<Finding> judge(JsonValue answer) {
    List<Finding> findings = new ArrayList<>();
    for (JsonValue feed : answer.asObject().required("feeds").asElements()) {
      String name = feed.asObject().required("name").asText();
      List<String> troubles =
          new ArrayList<>(feed.asObject().required("alerts").asTextMap().values());
      JsonValue failure = feed.asObject().optional("failure");
      if (troubles.isEmpty() && failure != null) {
        troubles.add(failure.asText());
      }
      findings.add(
          troubles.isEmpty()
              ? Finding.ok(SUBJECT, name + " is " + feed.asObject().required("state").asText())
              : Finding.warning(
                  SUBJECT, name + ": " + String.join("; ", troubles), "see docs/guides/feeds.md"));
    }
    return findings;
  }
}
