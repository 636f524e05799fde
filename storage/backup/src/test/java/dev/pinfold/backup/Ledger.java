package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.backup.targets.Target;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.storage.StoreOptions;
import dev.pinfold.documents.transaction.EngineOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.function.Executable;

/// A database with a backup, and a model of what it had at each moment.
final class Ledger implements AutoCloseable {

  static final Duration LEASE = Duration.ofSeconds(30);
  static final Duration DAY = Duration.ofDays(1);

  private static final int IDS = 40;

  /// What there was since some moment, by that.
  final NavigableMap<Instant, Map<String, String>> history = new TreeMap<>();

  final Archive archive;
  final InstantSource clock = () -> Instant.now().plus(this.ahead);
  long journalBytes = 100 << 20;
  Database database;
  Archiver archiver;

  private final Path directory;
  private final Random random = new Random(3);
  private volatile Duration ahead = Duration.ZERO;
  private Map<String, String> documents;
  private int made;

  Ledger(Path directory, Target target, byte[] key) {
    this.directory = directory;
    this.archive = new Archive(target, key);
  }

  /// Begins with a new database and its first base.
  Ledger begin() throws Exception {
    open(directory.resolve("db"));
    archive();
    return this;
  }

  void open(Path at) {
    database = database(at);
    documents = documents(database);
    archiver = archiver(database);
  }

  Database database(Path at) {
    EngineOptions small = EngineOptions.DEFAULT.with(new StoreOptions(8 << 20, 1 << 20));
    return Database.open(at, DatabaseOptions.DEFAULT.with(small), journalBytes);
  }

  Archiver archiver(Database of) {
    return new Archiver(of, archive, new Archiver.Options("here", free(), DAY, LEASE), clock);
  }

  Path free() {
    return directory.resolve("made-" + made++);
  }

  /// Moves the clock of archivers, not that of entries.
  void pass(Duration time) {
    ahead = ahead.plus(time);
  }

  /// Commits one after the other, each in a millisecond of its own; returns the last moment.
  Instant write(int commits) throws InterruptedException {
    for (int i = 0; i < commits; i++) {
      String id = "d" + random.nextInt(IDS);
      if (random.nextInt(4) == 0 && documents.remove(id) != null) {
        database.collection("docs").delete(id);
      } else {
        documents.put(id, "\"" + Long.toString(random.nextLong(), 36) + "\"");
        database.collection("docs").put(id, documents.get(id).getBytes(UTF_8));
      }
      history.put(Instant.ofEpochMilli(database.journalEnd().time()), Map.copyOf(documents));
      Thread.sleep(2);
    }
    return history.lastKey();
  }

  /// Archives the journal, and a base if one is due; says whether it was.
  boolean archive() throws IOException {
    archiver.step();
    return archiver.base();
  }

  /// Loses the machine, and goes on with a moment of the backup when its lease has ended.
  Path goOnFrom(Moment moment) throws IOException {
    database.close();
    pass(LEASE);
    Path restored = restore(moment);
    open(restored);
    return restored;
  }

  Path restore(Moment moment) throws IOException {
    Path target = free();
    new Restoration(archive).run(moment, target, (_, _) -> {});
    return target;
  }

  static Map<String, String> documents(Database database) {
    Map<String, String> found = new HashMap<>();
    for (int i = 0; i < IDS; i++) {
      byte[] json = database.collection("docs").get("d" + i);
      if (json != null) {
        found.put("d" + i, new String(json, UTF_8));
      }
    }
    return found;
  }

  Restoration.Restored assertRestores(Instant expected, Moment moment) throws IOException {
    return new Restoration(archive)
        .run(
            moment,
            free(),
            (back, _) -> assertEquals(history.get(expected), documents(back), "at " + expected));
  }

  void assertRestores(Instant... moments) throws IOException {
    for (Instant moment : moments) {
      assertEquals(moment, assertRestores(moment, Moment.at(moment)).time());
    }
  }

  void assertNewest() throws IOException {
    assertRestores(history.lastKey(), Moment.NEWEST);
  }

  static Problem assertProblem(String code, Executable call) {
    Problem problem = assertThrows(ProblemException.class, call).problem();
    assertEquals(code, problem.code(), problem.message());
    return problem;
  }

  @Override
  public void close() {
    if (database != null) {
      database.close();
    }
    archive.close();
  }
}
