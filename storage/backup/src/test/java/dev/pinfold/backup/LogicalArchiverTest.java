package dev.pinfold.backup;

import static dev.pinfold.backup.Ledger.assertProblem;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.value.Path;
import dev.pinfold.volumes.spec.Grid;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The logical archive, on a local database. `ClusterRestoreTest` runs it on shards.
class LogicalArchiverTest {
  private static final Duration LEASE = Duration.ofSeconds(30);
  private static final Duration DAY = Duration.ofDays(1);

  @TempDir java.nio.file.Path directory;

  private final AtomicLong now = new AtomicLong(1_800_000_000_000L);
  private final InstantSource clock = () -> Instant.ofEpochMilli(now.get());
  private final List<AutoCloseable> open = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private FailingTarget target;
  private Archive archive;
  private Database database;
  private Database copy;
  private LogicalArchiver archiver;

  @BeforeEach
  void open() {
    target = new FailingTarget(new DirectoryTarget(directory.resolve("archive")));
    archive = new Archive(target, new byte[32]).within("logical");
    database = database("live");
    copy = database("copy");
    archiver = archiver(database, "one");
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  private Database database(String name) {
    Database opened =
        Database.open(directory.resolve(name), DatabaseOptions.DEFAULT.with(Durability.BUFFERED));
    open.add(opened);
    return opened;
  }

  private LogicalArchiver archiver(Database of, String name) {
    return new LogicalArchiver(of, archive, name, DAY, LEASE, clock);
  }

  private void put(String collection, String id, Object value) {
    database.collection(collection).put(id, ("{\"v\":\"" + value + "\"}").getBytes(UTF_8));
  }

  private Instant later(Duration length) {
    return Instant.ofEpochMilli(now.addAndGet(length.toMillis()));
  }

  /// Adds a restore point and returns its time.
  private Instant step() {
    Instant time = later(Duration.ofSeconds(1));
    archiver.step();
    return time;
  }

  private Instant base() {
    step();
    assertTrue(archiver.base());
    return later(Duration.ofSeconds(1));
  }

  private static Map<String, String> state(Database of) {
    Map<String, String> state = new TreeMap<>();
    try (ReadView view = of.readView()) {
      for (String name : of.collections()) {
        Collection collection = of.collection(name);
        collection
            .indexes()
            .forEach(index -> state.put(name + " " + index.name(), "" + collection.rule(index)));
        try (DocumentCursor all = view.scan(name, null)) {
          while (all.next()) {
            String json = new String(all.json(), UTF_8);
            state.put(name + "/" + all.id(), json.length() > 99 ? "#" + json.hashCode() : json);
          }
        }
      }
      view.counters("", (name, value) -> state.put(name, "" + value));
    }
    return state;
  }

  private Restoration restoration() {
    return new Restoration(archive, clock, (_, _) -> {});
  }

  private Map<String, String> restored(Moment moment) {
    copy.collections().forEach(name -> copy.collection(name).drop());
    new LogicalRestoration(restoration(), (_, id, _) -> id, warnings::add).run(moment, copy);
    return state(copy);
  }

  private void changeAnything(RandomGenerator random) {
    String name = "c" + random.nextInt(3);
    Collection collection = database.collection(name);
    int kind = random.nextInt(20);
    if (kind < 12) {
      put(name, "d" + random.nextInt(8), random.nextLong());
    } else if (kind < 16) {
      collection.delete("d" + random.nextInt(8));
    } else if (kind == 16) {
      collection.drop();
    } else if (kind == 17 && database.collections().contains(name)) {
      String other = name.equals("c0") ? "c1" : "c0";
      database.collection(other).drop();
      collection.rename(other);
    } else if (kind == 18 && collection.indexes().isEmpty()) {
      collection.createIndex("v", IndexRule.UNIQUE, Path.parse("v"));
    } else {
      database.transact(
          transaction -> {
            transaction.add("counter", 3);
            return true;
          });
    }
  }

  @Test
  @Tag("backups")
  void everyRestorePointIsExactAcrossFailuresAndWriters() {
    RandomGenerator random = new SplittableRandom(53);
    NavigableMap<Instant, Map<String, String>> history = new TreeMap<>();
    history.put(base(), state(database));
    for (int round = 0; round < 150; round++) {
      for (int i = random.nextInt(4); i >= 0; i--) {
        changeAnything(random);
      }
      switch (random.nextInt(30)) {
        case 0, 1 -> target.before = FailingTarget.failing(call -> call.contains("journal/"));
        case 2, 3 -> target.after = FailingTarget.failing(call -> call.contains("journal/"));
        case 4 -> {
          later(LEASE);
          archiver = archiver(database, "writer " + round);
        }
        default -> {}
      }
      try {
        history.put(step(), state(database));
      } catch (ProblemException e) {
        assertEquals("backup_unreachable", e.problem().code());
        target.mend();
      }
      target.mend();
    }
    history.put(step(), state(database));
    assertEquals(1, archive.timeline().stretches().size());
    history.forEach(
        (time, state) -> assertEquals(state, restored(Moment.at(time.plusMillis(500))), "" + time));
  }

  @Test
  void aBaseBackupIsExactAlthoughDocumentsChangeDuringItsScan() {
    String large = "x".repeat(1 << 20);
    for (int i = 0; i < 10; i++) {
      put("a", "d" + i, large + i);
      put("b", "d" + i, i);
      put("c", "d" + i, i);
    }
    step();
    // The first chunk is uploaded in the middle of the first collection.
    target.before =
        call -> {
          if (call.contains("put logical/chunks/")) {
            target.mend();
            IntStream.range(0, 10).forEach(i -> put("a", "d" + i, "changed"));
            database.collection("a").delete("d3");
            database.collection("c").drop();
            database.collection("b").rename("c");
            put("b", "new", 1);
          }
        };
    assertTrue(archiver.base());
    archive.delete(List.copyOf(archive.list("journal").keySet()));
    assertEquals(20, state(database).size());
    assertEquals(state(database), restored(Moment.NEWEST));
  }

  @Test
  void aTransactionInSeveralEntriesIsRestoredCompletelyOrNotAtAll() {
    put("a", "old", 1);
    base();
    Map<String, String> before = state(database);
    database.transact(
        transaction -> {
          for (int i = 0; i < 12; i++) {
            transaction.put("a", "d" + i, out -> out.string("x".repeat(1 << 20)));
          }
          return true;
        });
    AtomicInteger uploads = new AtomicInteger();
    target.before =
        FailingTarget.failing(
            call -> call.contains("put logical/journal/") && uploads.incrementAndGet() > 1);
    assertProblem("backup_unreachable", this::step);
    assertEquals(2, uploads.get());
    target.mend();
    assertEquals(before, restored(Moment.NEWEST));

    Instant between = later(LEASE);
    database.collection("a").delete("d0");
    archiver = archiver(database, "two");
    step();
    assertEquals(state(database), restored(Moment.NEWEST));
    assertEquals(before, restored(Moment.at(between)));
  }

  @Test
  void aCollectionThatIsRenamedWhileItsChangesAreReadLosesNothing() {
    base();
    IntStream.range(0, 9).forEach(i -> put("a", "d" + i, "x".repeat(1 << 20)));
    put("b", "one", 1);
    // The first partial entry is uploaded before the second collection is read.
    target.before =
        call -> {
          if (call.contains("put logical/journal/")) {
            target.mend();
            database.collection("b").rename("c");
          }
        };
    step();
    assertEquals(List.of("a", "c"), database.collections());
    assertEquals(state(database), restored(Moment.NEWEST));
  }

  @Test
  void pruningKeepsTheWindowAndADamagedBaseBackupIsSkipped() throws IOException {
    NavigableMap<Instant, Map<String, String>> history = new TreeMap<>();
    for (int day = 0; day < 5; day++) {
      later(DAY);
      put("a", "d" + day, day);
      base();
      database.collection("a").delete("d" + (day - 1));
      history.put(step(), state(database));
    }
    new Pruning(archive, new Pruning.Policy(DAY.multipliedBy(2), Grid.parse("1x1d")), clock).run();
    assertProblem("backup_missing", () -> restored(Moment.at(history.firstKey())));
    history
        .tailMap(history.lastKey().minus(DAY.multipliedBy(2)))
        .forEach((time, state) -> assertEquals(state, restored(Moment.at(time))));

    LogicalVerification verification =
        new LogicalVerification(restoration(), directory.resolve("trial"));
    assertEquals(1, verification.run(database).documents());
    archive.delete(List.of(archive.timeline().bases().getLast().chunks(archive).getFirst().name()));
    assertProblem("backup_damaged", () -> verification.run(database));
    assertEquals(state(database), restored(Moment.NEWEST));
    assertEquals(1, warnings.size());
    archiver.survey();
    base();
    assertEquals(1, verification.run(database).documents());
  }

  @Test
  void verificationFindsAChangeThatTheArchiveHasMissed() throws IOException {
    put("a", "one", 1);
    base();
    LogicalVerification verification =
        new LogicalVerification(restoration(), directory.resolve("trial"));
    put("a", "one", 2);
    verification.run(database);

    Position last = archive.timeline().parts().getLast().end();
    Position next = new Position(last.entry() + 1, last.branch(), 2, last.entry() + 1, now.get());
    PackedSegment empty =
        new LogicalEntry(
                next, last.checksum(), database.changeReader().position(), new byte[0], new byte[0])
            .pack(9);
    archive.put(empty.segment().name(), empty.content());
    assertProblem("backup_damaged", () -> verification.run(database));
  }

  @Test
  void aLostFeedPositionIsAGapUntilTheNextBaseBackup() {
    put("a", "one", 1);
    Instant early = base();
    Map<String, String> before = state(database);
    archiver.close();
    // An older copy of the database does not have the archive's position in its feed.
    database.checkpoint(directory.resolve("older"));
    put("a", "two", 2);
    archiver = archiver(database, "one");
    step();
    archiver.close();
    Database older = database("older");
    archiver = archiver(older, "one");
    step();
    assertNull(archiver.progress().base());
    assertProblem("backup_incomplete", () -> restored(Moment.NEWEST));
    base();
    assertEquals(state(older), restored(Moment.NEWEST));
    assertEquals(before, restored(Moment.at(early)));
  }

  @Test
  void onlyARestoredDatabaseContinuesTheArchiveAndNotWhileTheOriginalRuns() {
    put("a", "one", 1);
    Instant early = base();
    Map<String, String> before = state(database);
    LogicalArchiver other = archiver(copy, "one");
    assertProblem("backup_of_another_database", other::step);
    assertProblem("backup_in_use", archiver(database, "two")::step);

    restored(Moment.NEWEST);
    LogicalArchiver.inherit(copy, archive);
    assertProblem("backup_in_use", other::step);
    later(LEASE.dividedBy(2));
    put("a", "two", 2);
    step();
    later(LEASE.multipliedBy(2));
    assertProblem("backup_of_another_timeline", other::step);

    assertTrue(TimelineGuard.allow(archive, copy.identity()));
    archiver = other;
    base();
    Map<String, String> continued = state(copy);
    copy = database("third");
    assertEquals(continued, restored(Moment.NEWEST));
    assertEquals(before, restored(Moment.at(early)));
    assertEquals(state(database), restored(Moment.NEWEST.in(database.identity())));
  }
}
