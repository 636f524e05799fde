package dev.pinfold.node.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.http.admin.Backups;

/// The backup of either kind of store, once it has started.
interface RunningBackup extends Backups, AutoCloseable {

  Archive.Traffic traffic();

  /// Stops the work. The store and the archive must still be open.
  @Override
  void close();
}
