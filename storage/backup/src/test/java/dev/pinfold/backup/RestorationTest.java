package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.storage.StoreOptions;
import dev.pinfold.documents.transaction.EngineOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What comes back is what was there, at each moment, also of a database that came back itself.
class BackupTest {

  private static final Duration DAY = Duration.ofDays(1);

  @TempDir Path directory;

  private final Random random = new Random(3);
  private final Map<String, String> documents = new HashMap<>();

  /// What there was since some moment, by that.
  private final NavigableMap<Long, Map<String, String>> history = new TreeMap<>();

  private int restored;

  private static Database open(Path at, long journalBytes) {
    EngineOptions small = EngineOptions.DEFAULT.with(new StoreOptions(8 << 20, 256 << 10));
    return Database.open(at, DatabaseOptions.DEFAULT.with(small), journalBytes);
  }

  private Archive archive() {
    return new Archive(directory.resolve("archive"));
  }

  private Archiver archiver(Database database, Duration baseEvery) throws IOException {
    return new Archiver(
        database, archive(), directory.resolve("scratch"), baseEvery, Clock.systemUTC());
  }

  /// Commits one after the other, each in a millisecond of its own.
  private void write(Database database, int commits) throws InterruptedException {
    for (int i = 0; i < commits; i++) {
      String id = "d" + random.nextInt(100);
      if (random.nextInt(4) == 0) {
        database.collection("docs").delete(id);
        documents.remove(id);
      } else {
        String text =
            "\"" + Integer.toString(random.nextInt(), 36).repeat(random.nextInt(50)) + "\"";
        database.collection("docs").put(id, text.getBytes(UTF_8));
        documents.put(id, text);
      }
      history.put(System.currentTimeMillis(), Map.copyOf(documents));
      Thread.sleep(2);
    }
  }

  private static Map<String, String> documents(Path at) {
    Map<String, String> found = new HashMap<>();
    try (Database database = open(at, 0)) {
      for (int i = 0; i < 100; i++) {
        byte[] json = database.collection("docs").get("d" + i);
        if (json != null) {
          found.put("d" + i, new String(json, UTF_8));
        }
      }
    }
    return found;
  }

  private Path restore(Instant moment) throws IOException {
    Path target = directory.resolve("restored-" + restored++);
    Restoration.Restored made = new Restoration(archive()).run(moment, target);
    assertTrue(!made.time().isAfter(moment));
    return target;
  }

  private void assertHistory(int moments) throws IOException {
    Long[] times = history.keySet().toArray(Long[]::new);
    for (int i = 0; i < moments; i++) {
      long time = times[random.nextInt(times.length)];
      assertEquals(history.get(time), documents(restore(Instant.ofEpochMilli(time))), "at " + time);
    }
  }

  @Test
  void aDatabaseIsBackAsItWasAtEachMoment() throws Exception {
    try (Database database = open(directory.resolve("db"), 100 << 20);
        Archiver archiver = archiver(database, DAY)) {
      write(database, 10);
      archiver.step();
      history.headMap(history.lastKey()).clear();
      for (int i = 0; i < 20; i++) {
        write(database, 10);
        if (i % 7 == 0) {
          database.compact();
        }
        archiver.step();
      }
    }
    assertEquals(documents, documents(restore(Instant.now())));
    assertHistory(10);
  }

  @Test
  void aDiskIsLostAgainAndAgain() throws Exception {
    Path at = directory.resolve("db");
    try (Database database = open(at, 100 << 20);
        Archiver archiver = archiver(database, DAY)) {
      archiver.step();
    }
    for (int life = 0; life < 6; life++) {
      try (Database database = open(at, 100 << 20);
          Archiver archiver = archiver(database, life == 3 ? Duration.ZERO : DAY)) {
        for (int i = 0; i < 4; i++) {
          write(database, 5);
          archiver.step();
        }
        // What comes after the last step is lost.
        Map<String, String> archived = Map.copyOf(documents);
        long end = history.lastKey();
        write(database, 3);
        history.tailMap(end, false).clear();
        documents.clear();
        documents.putAll(archived);
      }
      at = restore(Instant.now());
      assertEquals(documents, documents(at), "life " + life);
    }
    assertHistory(15);
  }

  @Test
  void whatWasTakenBackComesBackToo() throws Exception {
    long before;
    Path earlier;
    try (Database database = open(directory.resolve("db"), 100 << 20);
        Archiver archiver = archiver(database, DAY)) {
      archiver.step();
      write(database, 10);
      before = history.lastKey();
      write(database, 10);
      archiver.step();
      earlier = restore(Instant.ofEpochMilli(before));
    }
    documents.clear();
    documents.putAll(history.get(before));
    try (Database database = open(earlier, 100 << 20);
        Archiver archiver = archiver(database, DAY)) {
      write(database, 10);
      archiver.step();
    }
    assertEquals(documents, documents(restore(Instant.now())));
    assertHistory(15);
  }

  @Test
  void piecesAreMergedAndPruned() throws Exception {
    long kept;
    try (Database database = open(directory.resolve("db"), 100 << 20)) {
      try (Archiver archiver = archiver(database, DAY)) {
        archiver.step();
        for (int i = 0; i < 100; i++) {
          write(database, 1);
          archiver.step();
        }
      }
      assertTrue(archive().pieces().size() < 40, () -> archive().pieces().size() + " pieces");
      assertHistory(8);
      try (Archiver archiver = archiver(database, Duration.ZERO)) {
        archiver.step();
        kept = history.lastKey();
        write(database, 5);
        archiver.step();
      }
    }
    Pruning none = new Pruning(archive(), Instant.EPOCH);
    assertEquals(0, none.bases().size() + none.pieces());
    Pruning pruning = new Pruning(archive(), Instant.ofEpochMilli(kept));
    assertEquals(1, pruning.bases().size());
    assertEquals(3, archive().bases().size());
    pruning.run();
    assertEquals(2, archive().bases().size());
    history.headMap(kept).clear();
    assertHistory(4);
    assertProblem("backup_missing", Instant.ofEpochMilli(kept - 50), directory.resolve("none"));
  }

  @Test
  void aBaseOfALeftHistoryIsNotWhatIsNeeded() throws Exception {
    long before;
    try (Database database = open(directory.resolve("db"), 100 << 20);
        Archiver archiver = archiver(database, DAY)) {
      archiver.step();
      write(database, 5);
      before = history.lastKey();
      write(database, 5);
      archiver.step();
    }
    try (Database database = open(directory.resolve("db"), 100 << 20);
        Archiver archiver = archiver(database, Duration.ZERO)) {
      archiver.step();
    }
    assertEquals(2, archive().bases().size());
    Path earlier = restore(Instant.ofEpochMilli(before));
    documents.clear();
    documents.putAll(history.get(before));
    try (Database database = open(earlier, 100 << 20);
        Archiver archiver = archiver(database, DAY)) {
      write(database, 5);
      archiver.step();
    }
    new Pruning(archive(), Instant.now()).run();
    assertEquals(documents, documents(restore(Instant.now())));
  }

  @Test
  void aGapBeginsANewBase() throws Exception {
    try (Database database = open(directory.resolve("db"), 0);
        Archiver archiver = archiver(database, DAY)) {
      archiver.step();
      for (int i = 0; i < 3; i++) {
        write(database, 10);
        database.compact();
      }
      archiver.step();
      assertEquals(2, archive().bases().size());
      write(database, 10);
      archiver.step();
      assertNotNull(archiver.archived());
    }
    assertEquals(documents, documents(restore(Instant.now())));
  }

  @Test
  void saysWhatIsMissing() throws Exception {
    assertProblem("backup_missing", Instant.now(), directory.resolve("none"));
    try (Database database = open(directory.resolve("db"), 0);
        Archiver archiver = archiver(database, DAY)) {
      write(database, 3);
      archiver.step();
      write(database, 3);
      archiver.step();
    }
    assertProblem("backup_missing", Instant.EPOCH, directory.resolve("none"));
    assertProblem("directory_not_empty", Instant.now(), directory.resolve("db"));
    Path files = directory.resolve("archive").resolve("files");
    try (var found = Files.list(files)) {
      Path one = found.sorted().findFirst().orElseThrow();
      byte[] bytes = Files.readAllBytes(one);
      bytes[0] ^= 1;
      Files.write(one, bytes);
    }
    assertProblem("backup_incomplete", Instant.now(), directory.resolve("none"));
  }

  private void assertProblem(String code, Instant moment, Path target) {
    assertEquals(
        code,
        assertThrows(ProblemException.class, () -> new Restoration(archive()).run(moment, target))
            .problem()
            .code());
  }
}
