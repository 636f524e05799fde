package dev.pinfold.node.doctor;

import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonValue.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Reports the firing alerts on pin health and on peers.
final class AlertCheck {

  private static final Set<String> SOURCES = Set.of("health", "peers");

  /// The alerts whose conditions [PeerCheck] reports, with specific advice.
  private static final Set<String> CHECKED = Set.of("no_peers", "peer_silent", "daemon_down");

  private AlertCheck() {}

  static List<Finding> examine(RunningServer running) {
    return running.ask("/v1/alerts", "alerts", "pinfold peer ls", AlertCheck::judge);
  }

  private static List<Finding> judge(JsonValue answer) {
    List<Finding> findings = new ArrayList<>();
    for (JsonValue each : answer.asObject().required("alerts").asElements()) {
      JsonObject alert = each.asObject();
      String name = alert.required("name").asText();
      if (SOURCES.contains(alert.required("source").asText()) && !CHECKED.contains(name)) {
        String rule = (name + " " + alert.required("subject").asText()).strip();
        findings.add(
            Finding.warning(
                "alerts",
                PeerCheck.visible(rule + ": " + alert.required("message").asText()),
                "see " + name + " in docs/operations/monitoring.md"));
      }
    }
    return findings;
  }
}
