package dev.pinfold.node.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Verification;
import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.node.config.BackupConfig;
import dev.pinfold.node.config.NodeConfig;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DatabaseArchivingTest {
  @TempDir Path directory;

  @Test
  void verify_writeBeforeTheFirstBaseBackup_comparesALaterState() throws Exception {
    Path target = directory.resolve("archive");
    BackupConfig config =
        requireNonNull(
            NodeConfig.read(null, Map.of(), Map.of("backup.to", target.toString())).backup());
    try (Database database =
            Database.open(
                directory.resolve("database"), DatabaseOptions.DEFAULT, config.journalBytes());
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
