package dev.pinfold.http.admin.parts;

import dev.pinfold.contentbackup.ContentBackup;
import dev.pinfold.contentbackup.archive.ArchiveStatus;
import dev.pinfold.contentbackup.archive.ContentArchive;
import java.time.Duration;
import java.util.Map;

/// The server's content backup, which may not have started yet.
public interface ContentBackups {

  /// Returns the status without blocking or contacting the destination.
  Status status();

  /// Returns the archive.
  /// @throws dev.pinfold.base.ProblemException `backup_not_ready`
  ContentArchive archive();

  /// The status of the content backup.
  /// @param keep the retention period of unpinned content
  /// @param backlogAge the waiting time of the oldest pin in the backlog; zero if it is empty
  /// @param alerts the messages of firing alerts, by stable name
  record Status(
      boolean encrypted,
      Duration keep,
      ArchiveStatus archive,
      ContentBackup.Backlog backlog,
      Duration backlogAge,
      Map<String, String> alerts) {}
}
