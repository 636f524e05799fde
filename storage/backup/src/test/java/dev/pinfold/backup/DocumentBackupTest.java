package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.IndexOptions;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.value.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DocumentBackupTest {
  private static final DocumentBackup.Ids SAME = (_, id, _) -> id;
  private static final String ALICE = "{\"mail\":\"a@b\",\"tags\":[1,{\"ü\":null}]}";

  private final DocumentBackup backup = new DocumentBackup(_ -> {});
  private Archive archive;
  private Database from;
  private Database into;

  @BeforeEach
  void open(@TempDir java.nio.file.Path directory) {
    archive = new Archive(new DirectoryTarget(directory.resolve("archive")), null);
    from = Database.open(directory.resolve("from"));
    into = Database.open(directory.resolve("into"));
    from.collection("people").put("alice", ALICE.getBytes(UTF_8));
  }

  @AfterEach
  void close() {
    into.close();
    from.close();
    archive.close();
  }

  private String save(int day) {
    Instant then = Instant.parse("2027-01-01T00:00:00Z").plus(Duration.ofDays(day));
    return backup.save(from, archive, Clock.fixed(then, ZoneOffset.UTC)).moment();
  }

  private static List<String> indexes(Collection collection) {
    return collection.indexes().stream()
        .map(index -> index.name() + index.paths() + index.sparse() + collection.rule(index))
        .sorted()
        .toList();
  }

  @Test
  void documentsIndexesAndCountersComeBackAlsoWhenItIsDoneAgain() {
    Collection people = from.collection("people");
    people.createIndex("mail", IndexRule.UNIQUE, Path.parse("mail"));
    people.createIndex("end", IndexRule.endingAfter(Duration.ofHours(1)), Path.parse("seen"));
    people.createIndex("odd", new IndexOptions(true), Path.parse("\"a.b\""), Path.parse("c.d"));
    from.transact(
        transaction -> {
          transaction.add("visits", 7);
          return true;
        });
    String moment = save(0);
    people.put("later", "{}".getBytes(UTF_8));

    for (int time = 0; time < 2; time++) {
      assertEquals(1, backup.restore(archive, moment, into, SAME).documents());
      assertEquals(1, into.collection("people").count());
      assertEquals(ALICE, new String(into.collection("people").get("alice"), UTF_8));
      assertEquals(indexes(people), indexes(into.collection("people")));
      Map<String, Long> counters = new TreeMap<>();
      try (ReadView view = into.readView()) {
        view.counters("", counters::put);
      }
      assertEquals(Map.of("visits", 7L), counters);
    }
  }

  @Test
  void pruningKeepsTheNewestWhole() {
    save(0);
    List<String> kept = List.of(save(1), save(2));
    DocumentBackup.prune(archive, 2);
    assertEquals(kept, DocumentBackup.moments(archive));
    assertEquals(2, archive.list("documents").size());
    assertEquals(1, backup.restore(archive, kept.getFirst(), into, SAME).documents());
  }

  @Test
  void aMissingPartIsTold() {
    String moment = save(0);
    archive.delete(List.copyOf(archive.list("documents").keySet()));
    assertEquals(
        "backup_damaged",
        assertThrows(ProblemException.class, () -> backup.restore(archive, moment, into, SAME))
            .problem()
            .code());
  }

  @Test
  void anotherDatabaseIsRejectedAndAfterTakingOverPrunesOnlyItsOwnBackups() {
    String original = save(0);
    Clock clock = Clock.systemUTC();
    Ledger.assertProblem("backup_of_another_database", () -> backup.save(into, archive, clock));
    assertEquals(List.of(original), DocumentBackup.moments(archive));

    backup.takeOver(into, archive, clock);
    String newest = backup.save(into, archive, Clock.fixed(Instant.EPOCH, ZoneOffset.UTC)).moment();
    DocumentBackup.prune(archive, 1);
    assertEquals(
        List.of(
            new DocumentBackup.Saved(original, from.identity(), 1L, false),
            new DocumentBackup.Saved(newest, into.identity(), 0L, false)),
        DocumentBackup.list(archive));
    assertEquals(1, backup.restore(archive, original, into, SAME).documents());
    Ledger.assertProblem("backup_of_another_database", () -> save(1));
  }

  @Test
  void pruningDeletesNothingUnderARestoreOrASlowerBackup() {
    from.collection("more").put("bob", ALICE.getBytes(UTF_8));
    String first = save(0);
    DocumentBackup overtaken =
        new DocumentBackup(
            _ -> {
              save(9);
              assertFalse(DocumentBackup.prune(archive, from.identity(), 1));
            });
    assertEquals(2, overtaken.restore(archive, first, into, SAME).documents());
    String slow = overtaken.save(from, archive, Clock.systemUTC()).moment();
    assertEquals(2, backup.restore(archive, slow, into, SAME).documents());
    assertTrue(DocumentBackup.prune(archive, from.identity(), 1));
    assertEquals(1, DocumentBackup.moments(archive).size());
  }
}
