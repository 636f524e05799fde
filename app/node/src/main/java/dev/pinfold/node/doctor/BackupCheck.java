package dev.pinfold.node.doctor;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Timeline;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.node.backup.Archives;
import dev.pinfold.node.config.BackupConfig;
import java.util.ArrayList;
import java.util.List;

/// Checks the backup archive and the backup status of a running server.
final class BackupCheck {

  static final String SUBJECT = "backup";

  private static final String MANUAL = "see docs/operations/backups.md";

  private BackupCheck() {}

  /// Checks that the archive is readable. Writes nothing.
  static Finding examine(BackupConfig config) {
    try (Archive archive = Archives.open(config)) {
      List<Timeline.Stretch> times =
          archive.database() == null ? List.of() : archive.timeline().stretches();
      return Finding.ok(
          SUBJECT,
          archive.location()
              + (times.isEmpty()
                  ? " is readable and contains no backup yet"
                  : " can be restored up to " + times.getLast().to()));
    } catch (ProblemException e) {
      return Finding.failed(SUBJECT, e.problem().message(), MANUAL);
    }
  }

  /// @param answer the response to `GET /v1/backup`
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
              "unpinning is suspended after a restore",
              "verify the restored pins, then run `pinfold backup release-unpins`"));
    }
    return findings;
  }
}
