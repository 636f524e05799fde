package dev.pinfold.node.doctor;

import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonValue.JsonObject;
import java.util.ArrayList;
import java.util.List;

/// Reports each background task that is busy or has ever failed, and counts the others.
final class TaskCheck {

  private static final String SUBJECT = "tasks";

  private TaskCheck() {}

  static List<Finding> examine(RunningServer running) {
    return running.askLocally("/v1/tasks", SUBJECT, "pinfold wait", TaskCheck::judge);
  }

  private static List<Finding> judge(JsonValue answer) {
    List<Finding> findings = new ArrayList<>();
    List<JsonValue> tasks = answer.asObject().required("tasks").asElements();
    for (JsonValue each : tasks) {
      JsonObject task = each.asObject();
      String state = task.required("state").asText();
      if (state.equals("failing")) {
        findings.add(
            Finding.warning(
                SUBJECT, describe(task), "see task_failing in docs/operations/troubleshooting.md"));
      } else if (state.equals("running") || task.optional("error") != null) {
        findings.add(Finding.ok(SUBJECT, describe(task)));
      }
    }
    int others = tasks.size() - findings.size();
    findings.add(Finding.ok(SUBJECT, others + " background tasks are idle and have never failed"));
    return findings;
  }

  private static String describe(JsonObject task) {
    JsonValue success = task.optional("last_success");
    JsonValue error = task.optional("error");
    return PeerCheck.visible(
        "%s is %s: %d runs, %d items; last success: %s; last error: %s"
            .formatted(
                task.required("name").asText(),
                task.required("state").asText(),
                task.required("runs").asLong(),
                task.required("items").asLong(),
                success == null ? "none" : success.asText(),
                error == null
                    ? "none"
                    : task.required("last_failure").asText() + ", " + error.asText()));
  }
}
