package dev.pinfold.pinbackup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Pruning;
import dev.pinfold.backup.Verification;
import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.volumes.spec.Grid;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DatabaseArchivingTest {
  @TempDir Path directory;

  @Test
  void verify_writeBeforeTheFirstBaseBackup_comparesALaterState() throws Exception {
    Path target = directory.resolve("archive");
    Duration hour = Duration.ofHours(1);
    BackupSchedule config =
        new BackupSchedule(
            Duration.ofSeconds(1),
            hour,
            new Pruning.Policy(hour, Grid.parse("7x1d")),
            hour,
            directory,
            hour,
            false);
    try (Database database =
            Database.open(directory.resolve("database"), DatabaseOptions.DEFAULT, 1 << 30);
        Archive archive = new Archive(new DirectoryTarget(target), null)) {
      Archiving archiving =
          new DatabaseArchiving(
              config,
              database,
              archive,
              "test",
              directory.resolve("scratch"),
              () -> true,
              () -> {},
              Clock.systemUTC());
      archiving.step();
      database.collection("orders").put("early", "{}".getBytes(UTF_8));
      FutureTask<Verification.Passed> verification =
          new FutureTask<>(() -> archiving.verify(directory));
      Thread verifier = Thread.ofPlatform().start(verification);
      while (verifier.isAlive() && verifier.getState() != Thread.State.TIMED_WAITING) {
        Thread.sleep(1);
      }

      database.collection("orders").put("late", "{}".getBytes(UTF_8));
      archiving.step();
      assertTrue(archiving.base());

      assertEquals(2, verification.get().documents());
      archiving.finish();
    }
  }
}
