package dev.pinfold.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.CommandRun;
import dev.pinfold.cli.client.RunningServer;
import dev.pinfold.documents.Database;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The backup commands on a single server with documents.
class DocumentBackupCommandsTest {

  @TempDir Path directory;

  private String from() {
    return "--from=" + directory.resolve("archive");
  }

  private RunningServer start(String data, boolean documents, boolean restores) {
    return RunningServer.start(
        directory.resolve(data),
        Map.of(
            "mongodb.enabled",
            Boolean.toString(documents),
            "mongodb.listen",
            "127.0.0.1:0",
            "backup.to",
            directory.resolve("archive").toString(),
            "backup.every",
            "100ms",
            "backup.verify-every",
            "0s",
            "backup.restore-if-empty",
            Boolean.toString(restores)),
        0);
  }

  private Path documents(String data) {
    return directory.resolve(data).resolve("documents");
  }

  private void put(String data, String id) throws IOException {
    Files.createDirectories(directory.resolve(data));
    try (Database database = Database.open(documents(data))) {
      database.collection("shop.orders").put(id, "{}".getBytes(UTF_8));
    }
  }

  private long orders(String data) {
    assertTrue(Database.isIn(documents(data)));
    try (Database database = Database.open(documents(data))) {
      return database.collection("shop.orders").count();
    }
  }

  private CommandRun restore(String data, String... more) {
    return CommandRun.of(
        Stream.concat(
                Stream.of("restore", from(), "--data=" + directory.resolve(data)), Stream.of(more))
            .toArray(String[]::new));
  }

  private static void assertSays(int code, String words, CommandRun run) {
    assertEquals(code, run.code(), run::toString);
    assertTrue((run.out() + run.err()).contains(words), run::toString);
  }

  private void backUp() {
    try (RunningServer running = start("data", true, false)) {
      assertSays(0, "\ndocument database: restored", running.run("backup", "verify"));
      assertSays(0, "documents\n  archived  up to commit", running.run("backup", "status"));
    }
  }

  @Test
  void documentsAreListedAndRestoredButNeverReplaced() throws IOException {
    try (RunningServer running = start("data", false, false)) {
      assertSays(0, "every record matches", running.run("backup", "verify"));
    }
    String before = "--at=" + Instant.now();
    put("data", "one");
    backUp();
    assertSays(0, "\"data\":\"documents\"", CommandRun.of("backup", "ls", from(), "--json"));
    assertSays(0, "documents", CommandRun.of("backup", "prune", from()));
    assertSays(0, "\ndocument database: restored", CommandRun.of("backup", "verify", from()));

    assertSays(0, "their backup starts later", restore("old", before));
    assertFalse(Files.exists(documents("old")));
    assertSays(0, "pins restored", restore("parts", "--only=pins"));
    assertFalse(Files.exists(documents("parts")));
    assertSays(0, "documents restored", restore("parts", "--only=documents"));
    assertEquals(1, orders("parts"));
    put("kept", "a");
    put("kept", "b");
    assertSays(0, "are kept as they are", restore("kept"));
    assertSays(4, "is not empty", restore("kept", "--only=documents"));
    assertEquals(2, orders("kept"));

    start("new-disk", true, true).close();
    assertEquals(1, orders("new-disk"));
  }

  @Test
  void aDamagedBackupOfDocumentsFailsTheWholeRestore() throws IOException {
    put("data", "one");
    backUp();
    Path chunks = directory.resolve("archive/local-documents/chunks");
    Path aside = Files.move(chunks, directory.resolve("aside"));
    assertSays(5, "local-documents/chunks/", restore("new"));
    assertFalse(Database.isIn(directory.resolve("new/pins")));
    assertSays(0, "pins restored", restore("new", "--only=pins"));
    assertEquals(
        "restore_unfinished",
        assertThrows(ProblemException.class, () -> start("new", true, true).close())
            .problem()
            .code());

    Files.move(aside, chunks);
    assertSays(0, "documents restored", restore("new", "--only=documents"));
    start("new", true, false).close();
    assertEquals(1, orders("new"));
  }

  @Test
  void otherDocumentsAreNotWrittenToTheBackup() throws Exception {
    try (RunningServer running = start("data", false, false)) {
      assertSays(0, "every record matches", running.run("backup", "verify"));
      assertSays(0, "pins restored", restore("test-copy"));
      awaitAlert("test-copy", "another server is writing");
    }
    Files.createDirectory(directory.resolve("stranger"));
    Database.open(directory.resolve("stranger/pins")).close();
    awaitAlert("stranger", "belongs to another pin store");
    assertFalse(Files.exists(directory.resolve("archive/local-documents")));

    put("data", "one");
    backUp();
    Disk.deleteTree(documents("data"));
    assertDoesNotStart("data", "pinfold restore --only documents");
    assertFalse(Files.exists(documents("data")));
    put("data", "other");
    awaitAlert("data", "local-documents/ contains the backup of another database");
    assertSays(0, "documents restored", restore("new"));
    assertEquals(1, orders("new"));
  }

  @Test
  void serverThatHasLostItsDataDirectoryStartsOnlyAfterARestore() throws Exception {
    put("data", "one");
    backUp();
    Disk.deleteTree(directory.resolve("data"));

    assertDoesNotStart("data", "run `pinfold restore`");
    assertSays(0, "pins restored", restore("data"));
    start("data", true, false).close();
    assertEquals(1, orders("data"));
  }

  private void assertDoesNotStart(String data, String advice) {
    ProblemException refusal =
        assertThrows(ProblemException.class, () -> start(data, true, false).close());
    assertEquals("backup_of_another_database", refusal.problem().code());
    assertTrue(refusal.problem().message().contains(advice), refusal::getMessage);
  }

  private void awaitAlert(String data, String words) throws InterruptedException {
    try (RunningServer running = start(data, true, false)) {
      for (int looks = 0;
          looks < 3_000 && !running.run("backup", "status").out().contains(words);
          looks++) {
        Thread.sleep(50);
      }
      assertSays(1, words, running.run("backup", "status"));
    }
  }
}
