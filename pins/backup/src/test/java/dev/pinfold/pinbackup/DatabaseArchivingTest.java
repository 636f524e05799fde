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
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.records.RoutineWrites;
import dev.pinfold.pins.testkit.SettableClock;
import dev.pinfold.volumes.spec.Grid;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DatabaseArchivingTest {
  @TempDir Path directory;

  private Archiving archiving(Database database, Archive archive, Clock clock) {
    Duration hour = Duration.ofHours(1);
    BackupSchedule config =
        new BackupSchedule(
            Duration.ofSeconds(1),
            hour,
            new Pruning.Policy(hour, Grid.parse("7x1d")),
            hour,
            directory,
            Duration.ofSeconds(30),
            false);
    return new DatabaseArchiving(
        config,
        database,
        archive,
        "test",
        directory.resolve("scratch"),
        () -> true,
        () -> {},
        clock);
  }

  @Test
  void step_onlyRoutineWrites_uploadsRarelyAndDelaysNoChange() throws Exception {
    SettableClock clock = new SettableClock(Instant.now());
    try (Database database =
            Database.open(directory.resolve("database"), DatabaseOptions.DEFAULT, 1 << 30);
        Archive archive = new Archive(new DirectoryTarget(directory.resolve("archive")), null)) {
      Archiving archiving = archiving(database, archive, clock);
      Registry registry = new DocumentRegistry(database);
      byte[] record = "{}".getBytes(UTF_8);
      for (int seconds = 0; seconds < 3_600; seconds += 5) {
        RoutineWrites.run(() -> registry.put("peers", "a", record));
        archiving.step();
        clock.advance(Duration.ofSeconds(5));
      }
      // At Amazon S3's prices, 60 writes or listings and 300 reads per hour cost $0.30 per month.
      Archive.Traffic hour = archive.traffic();
      assertTrue(hour.writes() + hour.lists() < 60 && hour.reads() < 300, hour::toString);

      registry.put("owners", "alice", record);
      RoutineWrites.run(() -> registry.put("peers", "a", record));
      archiving.step();
      assertEquals(database.sequence(), archiving.progress().commit());

      assertTrue(archiving.base());
      archiving.step();
      RoutineWrites.run(() -> registry.put("peers", "a", record));
      archiving.finish();
      assertEquals(database.sequence(), archive.timeline().stretches().getLast().commit());
    }
  }

  @Test
  void verify_writeBeforeTheFirstBaseBackup_comparesALaterState() throws Exception {

    try (Database database =
            Database.open(directory.resolve("database"), DatabaseOptions.DEFAULT, 1 << 30);
        Archive archive = new Archive(new DirectoryTarget(directory.resolve("archive")), null)) {
      Archiving archiving = archiving(database, archive, Clock.systemUTC());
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
