package dev.pinfold.node.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.http.admin.parts.Backups;

/// A backup that has started.
interface RunningBackup extends Backups {

  Archive.Traffic traffic();

  /// Returns whether this server has the archive's lease, or takes turns with other servers.
  default boolean isWriter() {
    return true;
  }
}
