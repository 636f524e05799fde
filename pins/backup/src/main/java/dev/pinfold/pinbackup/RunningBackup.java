package dev.pinfold.pinbackup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Backups;

/// A backup that has started.
public interface RunningBackup extends Backups {

  Archive.Traffic traffic();

  /// Returns whether this server has the archive's lease, or takes turns with other servers.
  default boolean isWriter() {
    return true;
  }
}
