package dev.pinfold.node.backup;

import dev.pinfold.backup.Backups;
import dev.pinfold.node.config.BackupConfig;
import dev.pinfold.node.part.Components.Component;
import dev.pinfold.pinbackup.BackupVerifier;
import dev.pinfold.pinbackup.RunningBackup;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The backup as the admin API sees it, also while it has not started yet.
/// @param sinceNanos the monotonic time of the first attempt to start it
record StartingBackups(BackupConfig config, Component<RunningBackup> work, long sinceNanos)
    implements Backups {

  @Override
  public Status status() {
    RunningBackup running = work.get();
    if (running != null) {
      return running.status();
    }
    String failure = work.failure();
    return new Status(
        config.to(),
        config.key() != null,
        0,
        Duration.ofNanos(System.nanoTime() - sinceNanos),
        null,
        null,
        0,
        failure == null ? Map.of() : Map.of("archiving", failure));
  }

  @Override
  public @Nullable Status documents() {
    RunningBackup running = work.get();
    return running == null ? null : running.documents();
  }

  @Override
  public long verify() {
    RunningBackup running = work.get();
    if (running == null) {
      throw BackupVerifier.notReady(
          Objects.requireNonNullElse(work.failure(), "the backup is starting"));
    }
    return running.verify();
  }
}
