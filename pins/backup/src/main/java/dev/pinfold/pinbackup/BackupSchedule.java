package dev.pinfold.pinbackup;

import dev.pinfold.backup.Pruning;
import java.nio.file.Path;
import java.time.Duration;

/// The intervals and the retention of a backup.
///
/// @param every the interval at which changes are archived
/// @param baseEvery the interval of base backups
/// @param verifyEvery the interval of test restores; zero disables them
/// @param verifyIn the parent directory for test restores
/// @param lease the duration of the writer's lease on the archive
/// @param encrypted whether the archive has an encryption key
public record BackupSchedule(
    Duration every,
    Duration baseEvery,
    Pruning.Policy keep,
    Duration verifyEvery,
    Path verifyIn,
    Duration lease,
    boolean encrypted) {}
