package dev.pinfold.documents;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.storage.Envelope;
import dev.pinfold.documents.storage.Fingerprint;
import dev.pinfold.documents.storage.JournalEntry;
import dev.pinfold.documents.storage.JournalReader;
import dev.pinfold.documents.storage.RecordCursor;
import dev.pinfold.documents.storage.Replay;
import dev.pinfold.documents.storage.Store;
import dev.pinfold.documents.storage.StoreOptions;
import dev.pinfold.documents.storage.Table;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.transaction.EngineOptions;
import dev.pinfold.documents.value.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// The journal has all that is written, in order, and nothing is applied out of it.
class JournalTest {

  private static final StoreOptions STORE = new StoreOptions(8 << 20, 1 << 20);

  @TempDir java.nio.file.Path directory;
  private java.nio.file.Path original;
  private java.nio.file.Path copy;

  @BeforeEach
  void places() {
    original = directory.resolve("original");
    copy = directory.resolve("copy");
  }

  private static Database openKeeping(java.nio.file.Path directory) {
    return Database.open(
        directory, DatabaseOptions.DEFAULT.with(EngineOptions.DEFAULT.with(STORE)), 100 << 20);
  }

  private static void write(Database database, Random random, int transactions) {
    for (int i = 0; i < transactions; i++) {
      Collection docs = database.collection("c" + random.nextInt(4));
      String id = "d" + random.nextInt(50);
      switch (random.nextInt(12)) {
        case 0 -> docs.delete(id);
        case 1 -> docs.put(id, ("[" + "\"0123456789\",".repeat(2_000) + i + "]").getBytes(UTF_8));
        case 2 ->
            database.transact(
                "count",
                database.access(),
                Durability.BUFFERED,
                transaction -> {
                  transaction.add("counter" + random.nextInt(3), random.nextInt(-5, 6));
                  return id;
                });
        case 3 -> {
          if (!docs.dropIndex("n")) {
            docs.createIndex("n", Path.of("n"));
          }
        }
        case 4 -> {
          docs.put(id, "{}".getBytes(UTF_8));
          docs.set(id, Path.of("name"), "\"x\"".getBytes(UTF_8));
        }
        case 5 -> docs.drop();
        case 6 -> database.compact();
        default -> docs.put(id, ("{\"n\":" + i + ",\"" + id + "\":null}").getBytes(UTF_8));
      }
    }
    database.sync();
  }

  /// All records of a closed database.
  private static List<String> records(java.nio.file.Path database) {
    List<String> records = new ArrayList<>();
    try (Store store = new Store(database, STORE)) {
      for (Table table : Table.values()) {
        try (RecordCursor cursor = store.scan(table, new byte[0], new byte[] {-1, -1, -1, -1})) {
          while (cursor.next()) {
            records.add(
                table
                    + " "
                    + HexFormat.of().formatHex(cursor.key())
                    + " "
                    + HexFormat.of().formatHex(cursor.value()));
          }
        }
      }
    }
    return records;
  }

  private static void assertProblem(String code, Executable action) {
    assertEquals(code, assertThrows(ProblemException.class, action).problem().code());
  }

  @Test
  void whoAppliesTheJournalHasTheSameDatabaseAtEachMoment() {
    java.nio.file.Path later = directory.resolve("later");
    Random random = new Random(7);
    List<JournalEntry> entries = new ArrayList<>();
    try (Database database = openKeeping(original)) {
      write(database, random, 20);
      database.checkpoint(copy);
      Envelope begin;
      try (Replay replay = new Replay(copy, STORE)) {
        begin = replay.last();
      }
      try (JournalReader journal = database.journal(begin)) {
        assertNull(journal.next());
        for (int i = 0; i < 10; i++) {
          write(database, random, 30);
          if (i == 5) {
            database.checkpoint(later);
          }
          for (JournalEntry next = journal.next(); next != null; next = journal.next()) {
            entries.add(next);
          }
        }
        assertEquals(database.sequence(), journal.last().last());
      }
    }
    Envelope middle;
    try (Replay replay = new Replay(later, STORE)) {
      middle = replay.last();
    }
    int applied = 0;
    try (Replay replay = new Replay(copy, STORE)) {
      while (!replay.last().equals(middle)) {
        replay.apply(JournalEntry.of(entries.get(applied++).bytes()));
      }
    }
    assertEquals(records(later), records(copy));
    try (Replay replay = new Replay(copy, STORE)) {
      for (JournalEntry entry : entries.subList(applied, entries.size())) {
        replay.apply(entry);
      }
    }
    // Closing the original has written one more entry, its counts.
    try (Database database = openKeeping(original);
        JournalReader rest = database.journal(entries.getLast().envelope());
        Replay replay = new Replay(copy, STORE)) {
      replay.apply(present(rest.next()));
      assertNull(rest.next());
    }
    assertEquals(records(original), records(copy));
    try (Database database = Database.open(copy)) {
      assertEquals(List.of(), database.check(true, _ -> {}).findings());
    }
  }

  private static JournalEntry present(@Nullable JournalEntry entry) {
    assertNotNull(entry);
    return entry;
  }

  @Test
  void anEntryAppliesOnlyBehindTheOneBefore() {
    List<JournalEntry> entries = new ArrayList<>();
    try (Database database = openKeeping(original)) {
      database.checkpoint(copy);
      Envelope begin;
      try (Replay replay = new Replay(copy, STORE)) {
        begin = replay.last();
      }
      write(database, new Random(1), 5);
      try (JournalReader journal = database.journal(begin)) {
        for (JournalEntry next = journal.next(); next != null; next = journal.next()) {
          entries.add(next);
        }
      }
    }
    assertTrue(entries.size() > 2);
    java.nio.file.Path other = directory.resolve("other");
    Database.open(other).close();
    try (Replay replay = new Replay(other, STORE)) {
      assertProblem("journal_out_of_order", () -> replay.apply(entries.getFirst()));
    }
    try (Replay replay = new Replay(copy, STORE)) {
      assertProblem("journal_out_of_order", () -> replay.apply(entries.get(1)));
      replay.apply(entries.getFirst());
      assertProblem("journal_out_of_order", () -> replay.apply(entries.getFirst()));
      replay.apply(entries.get(1));
    }
  }

  @Test
  void whatIsNotAsItWasWrittenIsNoEntry() {
    JournalEntry entry;
    try (Database database = Database.open(original)) {
      database.checkpoint(copy);
      database.collection("docs").put("a", "1".getBytes(UTF_8));
      try (Replay replay = new Replay(copy, STORE);
          JournalReader journal = database.journal(replay.last())) {
        entry = present(journal.next());
      }
    }
    int unreadable = 0;
    for (int i = 0; i < entry.size(); i++) {
      byte[] changed = entry.bytes();
      changed[i] ^= 0x10;
      String code =
          assertThrows(ProblemException.class, () -> JournalEntry.of(changed), "byte " + i)
              .problem()
              .code();
      assertTrue(code.equals("journal_damaged") || code.equals("journal_newer"), code);
      unreadable += code.equals("journal_newer") ? 1 : 0;
    }
    assertEquals(1, unreadable, "the least format that a reader has to know");
    assertProblem("journal_damaged", () -> JournalEntry.of(new byte[0]));
  }

  @Test
  void saysThatTheJournalIsGone() {
    try (Database database = Database.open(original)) {
      database.checkpoint(copy);
      write(database, new Random(2), 20);
      database.compact();
      write(database, new Random(3), 20);
      database.compact();
      write(database, new Random(4), 5);
      try (Replay replay = new Replay(copy, STORE)) {
        assertProblem(
            "journal_gone",
            () -> {
              try (JournalReader journal = database.journal(replay.last())) {
                journal.next();
              }
            });
      }
    }
  }

  @Test
  void openingChangesNothing() {
    try (Database database = Database.open(original)) {
      write(database, new Random(5), 30);
      database.checkpoint(copy);
    }
    List<String> before = records(copy);
    for (int i = 0; i < 2; i++) {
      try (Database database = Database.open(copy)) {
        assertTrue(database.nextSequence() > database.sequence() + 1);
      }
    }
    assertEquals(before, records(copy));
  }

  @Test
  void whatIsNotSyncedYetInAnOlderLogIsWaitedFor() {
    try (Database database = openKeeping(original);
        JournalReader journal = database.journal(database.beginJournal())) {
      database.transact(
          "count",
          database.access(),
          Durability.BUFFERED,
          transaction -> {
            transaction.add("counter", 1);
            return 1;
          });
      database.compact();
      assertNull(journal.next());
      database.sync();
      assertEquals(database.journalEnd(), journal.next().envelope());
    }
  }

  @Test
  void aCopyHasTheFingerprintOfItsMoment() {
    try (Database database = openKeeping(original)) {
      write(database, new Random(5), 20);
      database.checkpoint(copy);
      Fingerprint before = database.fingerprint();
      database.collection("c0").put("new", "1".getBytes(UTF_8));
      try (Replay replay = new Replay(copy, STORE)) {
        assertEquals(before, replay.fingerprint());
      }
      assertNotEquals(before.sha256(), database.fingerprint().sha256());
    }
  }
}
