package dev.pinfold.node.doctor;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Timeline;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.node.backup.Archives;
import dev.pinfold.node.config.BackupConfig;
import java.util.ArrayList;
import java.util.List;

/// Looks at the archive, and at what a running server says of it.
final class BackupCheck {

  static final String SUBJECT = "backup";

  private static final String MANUAL = "see docs/operations/backups.md";

  private BackupCheck() {}

  /// Reads the archive, and writes nothing.
  static Finding examine(BackupConfig config) {
    try (Archive archive = Archives.open(config)) {
      List<Timeline.Stretch> times =
          archive.database() == null ? List.of() : archive.timeline().stretches();
      return Finding.ok(
          SUBJECT,
          archive.location()
              + (times.isEmpty()
                  ? " can be read, and has none yet"
                  : " has one up to " + times.getLast().to()));
    } catch (ProblemException e) {
      return Finding.failed(SUBJECT, e.problem().message(), MANUAL);
    }
  }

  /// @param answer to `GET /v1/backup`
  static List<Finding> judge(JsonValue answer) {
    List<Finding> findings = new ArrayList<>();
    JsonValue backup = answer.asObject().optional("backup");
    if (backup != null) {
      backup
          .asObject()
          .required("alerts")
          .asTextMap()
          .values()
          .forEach(alert -> findings.add(Finding.warning(SUBJECT, alert, MANUAL)));
    }
    JsonValue restored = answer.asObject().optional("restored");
    if (restored != null && restored.asObject().required("unpins_held").asBool()) {
      findings.add(
          Finding.warning(
              SUBJECT,
              "no peer unpins anything since a restore",
              "when the pins are as they should be: pinfold backup release-unpins"));
    }
    return findings;
  }
}
