package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.documents.Database;
import dev.pinfold.volumes.spec.Grid;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Restores by the real time from an archive whose writer had a wrong clock. It uses a logical
/// archive, because its entries take their times from the test's clock.
class WrongClockRestoreTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration YEAR = Duration.ofDays(365);

  @TempDir Path directory;

  private Instant real = Instant.parse("2026-03-01T12:00:00Z");
  private Duration error = Duration.ZERO;
  private final InstantSource clock = () -> real.plus(error);

  /// The number of documents, by real time.
  private final NavigableMap<Instant, Long> history = new TreeMap<>();

  private Archive archive;
  private Database database;
  private Database copy;
  private LogicalArchiver archiver;

  @BeforeEach
  void open() {
    archive = new Archive(new DirectoryTarget(directory.resolve("archive")), null);
    database = Database.open(directory.resolve("live"));
    copy = Database.open(directory.resolve("copy"));
    archiver = new LogicalArchiver(database, archive, "one", HOUR, Duration.ofSeconds(30), clock);
    write(1, HOUR);
    assertTrue(archiver.base());
  }

  @AfterEach
  void close() {
    archiver.close();
    database.close();
    copy.close();
  }

  /// Adds documents at an interval, and returns a real time shortly after the last one.
  private Instant write(int count, Duration interval) {
    for (int i = 0; i < count; i++) {
      real = real.plus(interval);
      database.collection("docs").put("d" + history.size(), "{}".getBytes(UTF_8));
      history.put(real, history.size() + 1L);
      archiver.step();
    }
    return real.plus(interval.dividedBy(2));
  }

  private long restore(Moment moment) {
    Restoration from = new Restoration(archive, () -> real, (_, _) -> {});
    new LogicalRestoration(from, (_, id, _) -> id, null).run(moment, copy);
    return copy.collection("docs").count();
  }

  private void assertRestores(Instant time) {
    assertEquals(history.floorEntry(time).getValue(), restore(Moment.at(time)));
  }

  private Map<String, ?> assertRejected(Instant time) {
    return Ledger.assertProblem("backup_time_ambiguous", () -> restore(Moment.at(time))).details();
  }

  @Test
  void timeAfterAJumpAheadIsRejectedEvenWhenTheRealTimeHasCaughtUp() {
    Instant before = write(2, HOUR);
    write(1, HOUR);
    Instant lastCorrect = real;
    error = YEAR;
    Instant during = write(1, HOUR);
    assertRejected(during);
    error = Duration.ZERO;
    Instant after = write(2, HOUR);
    Instant caughtUp = write(1, YEAR).minus(YEAR.dividedBy(2)).plusSeconds(1);
    write(1, HOUR);

    assertEquals(lastCorrect.toString(), String.valueOf(assertRejected(during).get("previous")));
    assertRejected(after);
    assertRestores(before);
    assertRestores(lastCorrect);
    assertRestores(caughtUp);
    assertEquals(history.size(), restore(Moment.NEWEST));
  }

  @Test
  void clockThatIsBehindSpoilsOnlyThatPeriod() {
    Instant before = write(2, HOUR);
    write(1, HOUR);
    error = YEAR.negated();
    Instant during = write(1, HOUR);
    write(1, HOUR);
    error = Duration.ZERO;
    Instant after = write(1, HOUR);
    write(1, HOUR);

    assertRejected(during);
    assertRestores(before);
    assertRestores(after);
  }

  @Test
  void timeWithinADowntimeIsRestored() {
    Instant during = write(1, HOUR).plus(Duration.ofDays(3));
    write(1, Duration.ofDays(10));
    assertRestores(during);
  }

  @Test
  void baseBackupOfAClockThatWasAheadAgesNoOtherBackup() {
    Instant oldest = null;
    for (int day = 0; day < 6; day++) {
      Instant time = write(1, Duration.ofDays(1));
      oldest = oldest == null ? time : oldest;
      assertTrue(archiver.base());
    }
    error = YEAR;
    write(1, HOUR);
    assertTrue(archiver.base());
    error = Duration.ZERO;

    new Pruning(archive, new Pruning.Policy(Duration.ofDays(7), Grid.parse("1x1d")), clock).run();
    assertRestores(oldest);
  }
}
