package dev.pinfold.backup;

import static dev.pinfold.backup.Ledger.assertProblem;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Disk;
import dev.pinfold.base.Problem;
import dev.pinfold.documents.Database;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Whatever befalls the archive, it gets whole again.
class ArchiverTest extends WithLedger {

  @Test
  void aRestartGoesOnAtOnceAndLosesNoMoment() throws Exception {
    ledger.begin();
    pieces(1);
    Instant unarchived = ledger.write(2);
    ledger.database.close();
    ledger.open(directory.resolve("db"));
    ledger.write(1);
    assertFalse(ledger.archive());
    ledger.assertRestores(unarchived);
    assertEquals(1, timeline().stretches().size());
  }

  @Test
  void anHourAwayLosesNoMomentAndTheDiskIsFreeAfterwards() throws Exception {
    ledger.begin();
    target.before = FailingTarget.failing(_ -> true);
    Instant meanwhile = ledger.write(3);
    for (int i = 0; i < 3; i++) {
      assertProblem("backup_unreachable", ledger::archive);
      ledger.pass(Duration.ofMinutes(20));
      ledger.database.compact();
      ledger.write(1);
    }
    assertTrue(keptLogs() > 0);
    target.mend();
    assertFalse(ledger.archive());
    assertEquals(0, keptLogs());
    ledger.assertRestores(meanwhile);
  }

  private int keptLogs() {
    return directory.resolve("db/archive").toFile().list().length;
  }

  @Test
  void beyondTheBoundOfTheDiskAGapIsToldAndHealed() throws Exception {
    ledger.journalBytes = 1;
    ledger.begin();
    Instant before = pieces(1);
    Instant lost = ledger.write(2);
    ledger.write(1);
    ledger.database.compact();
    ledger.database.trimJournal();
    assertEquals(0, keptLogs());
    ledger.archiver.step();
    assertNull(ledger.archiver.progress().base());
    assertTrue(ledger.archive());
    assertNotNull(ledger.archiver.progress().base());
    ledger.assertRestores(pieces(1));
    assertTrue(ledger.assertRestores(before, Moment.at(lost)).beforeGap());
    assertEquals(2, timeline().stretches().size());
  }

  @Test
  void anArchiveThatIsGoneIsMadeAgain() throws Exception {
    ledger.begin();
    pieces(1);
    Disk.deleteTree(root);
    pieces(1);
    ledger.pass(Ledger.LEASE);
    assertTrue(ledger.archive());
    ledger.assertNewest();
  }

  @Test
  void aSecondWriterWaitsUntilTheLeaseHasEnded() throws Exception {
    ledger.begin();
    Instant copied = pieces(1);
    try (Database copy = ledger.database(ledger.restore(Moment.NEWEST));
        Archiver second = ledger.archiver(copy)) {
      assertProblem("backup_in_use", second::step);
      assertFalse(second.base());
      pieces(1);
      // The first stands still in the middle of a put, for longer than its lease.
      ledger.write(1);
      target.before =
          _ -> {
            target.mend();
            ledger.pass(Ledger.LEASE);
            second.step();
            assertTrue(second.base());
          };
      assertProblem("backup_in_use", ledger::archive);
      assertNull(ledger.archiver.progress());
      ledger.assertRestores(copied, Moment.NEWEST);
    }
    allow(assertProblem("backup_of_another_timeline", ledger::archive));
    ledger.archive();
    ledger.assertNewest();
  }

  private void allow(Problem barred) {
    String timeline = barred.message().substring(barred.message().lastIndexOf(' ') + 1);
    assertTrue(TimelineGuard.allow(ledger.archive, timeline));
    assertFalse(TimelineGuard.allow(ledger.archive, timeline));
  }

  @Test
  void aTestCopyDoesNotTakeOverWhileTheOriginalRestarts() throws Exception {
    ledger.begin();
    Instant copied = pieces(1);
    try (Database copy = ledger.database(ledger.restore(Moment.NEWEST))) {
      try (Archiver second = ledger.archiver(copy)) {
        assertProblem("backup_in_use", second::step);
        pieces(2);
        ledger.archiver.close();
        assertProblem("backup_of_another_timeline", second::step);
      }
      try (Archiver restarted = ledger.archiver(copy)) {
        ledger.pass(Ledger.DAY);
        assertProblem("backup_of_another_timeline", restarted::step);
        ledger.archiver = ledger.archiver(ledger.database);
        pieces(1);
        ledger.assertNewest();

        ledger.archiver.close();
        allow(assertProblem("backup_of_another_timeline", restarted::step));
        restarted.step();
        assertTrue(restarted.base());
        ledger.assertRestores(copied, Moment.NEWEST);
      }
    }
  }

  @Test
  void theNextLeaderOfTheSameTimelineWaitsForTheLeaseAndIsNotBarred() throws Exception {
    ledger.begin();
    Archiver.Options other = new Archiver.Options("there", ledger.free(), Ledger.DAY, Ledger.LEASE);
    try (Archiver next = new Archiver(ledger.database, ledger.archive, other, ledger.clock)) {
      for (int i = 0; i < 3; i++) {
        assertProblem("backup_in_use", next::step);
        ledger.pass(Ledger.LEASE.multipliedBy(2).dividedBy(3));
        pieces(1);
      }
      ledger.archiver.close();
      next.step();
      assertNotNull(next.progress());
    }
  }

  @Test
  void anIdleWriterOnlyReadsItsLease() throws Exception {
    idle();
    Archive.Traffic before = ledger.archive.traffic();
    for (int i = 0; i < 30; i++) {
      stepAfterHalfALease();
    }
    Archive.Traffic after = ledger.archive.traffic();
    assertEquals(before.writes(), after.writes());
    assertEquals(before.lists(), after.lists());
    assertEquals(before.reads() + 30, after.reads());
  }

  @Test
  void anIdleWriterKeepsItsLeaseAndBarsACopy() throws Exception {
    idle();
    ArchiveOwner copy = competitor();
    assertProblem("backup_in_use", copy::acquire);
    assertProblem("backup_in_use", copy::acquire);
    stepAfterHalfALease();
    assertProblem("backup_of_another_timeline", copy::acquire);
    ledger.assertRestores(pieces(1));
  }

  @Test
  void aStoppedIdleWriterBlocksItsSuccessorForOneLease() throws Exception {
    idle();
    ledger.pass(Ledger.LEASE.multipliedBy(5));
    ArchiveOwner successor = competitor();
    assertProblem("backup_in_use", successor::acquire);
    ledger.pass(Ledger.LEASE.dividedBy(2));
    assertProblem("backup_in_use", successor::acquire);
    ledger.pass(Ledger.LEASE.dividedBy(2));
    successor.acquire();
    assertProblem("backup_in_use", ledger.archiver::step);
  }

  @Test
  void keep_standingLeasesAreNotAllowed_grantsTheNormalLength() {
    AtomicBoolean upgraded = new AtomicBoolean();
    Lease lease =
        new Lease(
            ledger.archive.withStandingLeasesIf(upgraded::get), "idle", Ledger.LEASE, ledger.clock);
    for (boolean allowed : List.of(false, true)) {
      upgraded.set(allowed);
      for (int i = 0; i < 3; i++) {
        lease.keep(() -> {});
        ledger.pass(Ledger.LEASE.dividedBy(2));
      }
      assertEquals(allowed, lease.current().length() > Ledger.LEASE.toMillis());
    }
  }

  @Test
  void shorten_standingGrant_endsAfterTheNormalLength() throws Exception {
    idle();
    Lease reader = new Lease(ledger.archive, "reader", Ledger.LEASE, ledger.clock);
    assertTrue(reader.current().length() > Ledger.LEASE.toMillis());
    Lease.shorten(ledger.archive, ledger.clock);
    assertTrue(reader.current().until() <= ledger.clock.millis() + Ledger.LEASE.toMillis());
  }

  private void idle() throws Exception {
    ledger.begin();
    stepAfterHalfALease();
    stepAfterHalfALease();
  }

  private void stepAfterHalfALease() {
    ledger.pass(Ledger.LEASE.dividedBy(2));
    ledger.archiver.step();
  }

  /// Returns a writer of another timeline of the same database.
  private ArchiveOwner competitor() {
    return new ArchiveOwner(
        ledger.archive, ledger.database.identity(), 7, "other", Ledger.LEASE, ledger.clock);
  }

  @Test
  void theLeaseOfAClockThatWasAheadEnds() {
    new Lease(ledger.archive, "ahead", Ledger.LEASE, InstantSource.offset(ledger.clock, Ledger.DAY))
        .take(() -> {});
    Lease next = new Lease(ledger.archive, "right", Ledger.LEASE, ledger.clock);
    assertProblem("backup_in_use", () -> next.take(() -> {}));
    ledger.pass(Ledger.LEASE);
    next.take(() -> {});
    assertEquals("right", next.current().holder());
  }

  @Test
  void anotherDatabaseNeverWrites() throws Exception {
    ledger.begin().archiver.close();
    try (Database other = ledger.database(ledger.free())) {
      assertProblem("backup_of_another_database", ledger.archiver(other)::step);
    }
  }

  @Test
  void aBaseSendsWhatTheArchiveLacksAndNoDamagedTable() throws Exception {
    ledger.begin();
    byte[] noise = new byte[300_000];
    new Random(1).nextBytes(noise);
    ledger
        .database
        .collection("large")
        .put("one", ('"' + HexFormat.of().formatHex(noise) + '"').getBytes(UTF_8));
    ledger.database.compact();
    ledger.pass(Ledger.DAY);
    assertTrue(ledger.archive());
    assertFalse(ledger.archive(), "nothing has changed");
    long sent = ledger.archive.traffic().bytesWritten();
    ledger.write(1);
    assertTrue(ledger.archive());
    assertTrue(ledger.archive.traffic().bytesWritten() - sent < noise.length / 10);

    try (Stream<Path> files = Files.list(directory.resolve("db"))) {
      flip(
          files
              .max(Comparator.comparingLong(file -> file.toFile().length()))
              .orElseThrow()
              .toString());
    }
    ledger.write(1);
    assertProblem("storage_corrupt", ledger::archive);
    assertEquals(3, timeline().bases().size());
  }

  @Test
  void anUnchangedTableIsUploadedAgainIfItsChunksAreGone() throws Exception {
    ledger.begin();
    ledger.database.compact();
    ledger.pass(Ledger.DAY);
    ledger.write(1);
    assertTrue(ledger.archive());

    ledger.archive.delete(List.copyOf(ledger.archive.list(Chunk.FOLDER).keySet()));
    ledger.pass(Ledger.DAY);
    ledger.write(1);
    assertTrue(ledger.archive());
    assertTrue(timeline().bases().getLast().isWhole(ledger.archive));
  }

  @Test
  void aSecondCostsOneRequestAndAnIdleOneNone() throws Exception {
    ledger.begin();
    List<String> calls = new ArrayList<>();
    target.before = calls::add;
    ledger.archive();
    pieces(3);
    calls.removeIf(call -> call.contains(" lease"));
    assertEquals(3, calls.size(), calls::toString);
  }

  @Test
  void aTargetThatKeepsNoSecondWriterOutIsRefused() {
    target.overwrites = true;
    assertProblem("backup_target_unsuitable", ledger::begin);
    assertProblem("backup_target_unsuitable", ledger::archive);
  }

  @Test
  void anExistingArchiveOnSuchATargetIsRefusedAndKept() throws Exception {
    ledger.begin();
    target.overwrites = true;
    ledger.write(1);
    try (Archiver restarted = ledger.archiver(ledger.database)) {
      assertProblem("backup_target_unsuitable", restarted::step);
    }
    assertEquals(ledger.database.identity(), ledger.archive.database());
  }
}
