package dev.pinfold.node.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.http.admin.Backups;

/// A backup that has started.
interface RunningBackup extends Backups {

  Archive.Traffic traffic();
}
