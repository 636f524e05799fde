package dev.pinfold.pinbackup;

import dev.pinfold.backup.Archiver;
import dev.pinfold.backup.Verification;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The operations that [BackupWork] schedules for one archive. Each has its own thread.
public interface Archiving {

  /// Archives the committed changes.
  ///
  /// @return false if it cannot begin yet, so that the lag grows
  boolean step();

  /// Archives the last changes and releases the lease. Runs on the thread of [#step].
  void finish();

  /// Takes a base backup if one is due, and returns whether it did.
  boolean base() throws IOException;

  /// Schedules a base backup if objects of the latest restore point are missing. Runs on the thread
  /// of [#base].
  void survey();

  /// Restores the latest state into a directory, and compares it with the live data.
  ///
  /// @param parent the directory in which to create the temporary copy
  Verification.Passed verify(Path parent) throws IOException, InterruptedException;

  /// Schedules a base backup that reuses nothing, because the archive is damaged.
  void distrust();

  /// Frees local disk space that the backup no longer needs. Never waits for the archive.
  void trim();

  /// Returns whether another server writes the archive as intended, and reports its problems.
  default boolean isStandby() {
    return false;
  }

  /// Returns the state of the archive, or null while this server is not its writer.
  Archiver.@Nullable Progress progress();
}
