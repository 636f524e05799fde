package dev.pinfold.node.backup;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.contentbackup.ContentAlerts;
import dev.pinfold.contentbackup.ContentBackup;
import dev.pinfold.contentbackup.archive.ArchiveStatus;
import dev.pinfold.contentbackup.archive.ContentArchive;
import dev.pinfold.http.admin.parts.ContentBackups;
import dev.pinfold.node.config.ContentBackupConfig;
import dev.pinfold.node.doctor.Finding.Status;
import dev.pinfold.node.part.Components;
import java.time.Duration;
import java.util.Map;

/// The content backup as the API sees it, including the time before it has started.
record StartingContentBackup(
    ContentBackupConfig config, Components.Component<ContentBackupWork> work)
    implements ContentBackups {

  @Override
  public Status status() {
    ContentBackupWork running = work.get();
    if (running != null) {
      return running.status();
    }
    String failure = work.failure();
    return new Status(
        config.key() != null,
        config.keep(),
        new ArchiveStatus(config.to(), false, false, false, null, 0, 0, 0, 0, 0),
        new ContentBackup.Backlog(0, 0, null, null, true, 0, 0, null, null, null),
        Duration.ZERO,
        failure == null ? Map.of() : Map.of(ContentAlerts.FAILING, failure));
  }

  @Override
  public ContentArchive archive() {
    ContentBackupWork running = work.get();
    if (running == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.BACKUP_NOT_READY,
              "the content backup has not started; see \"pinfold backup status\""));
    }
    return running.archive();
  }
}
