package dev.pinfold.backup;

import static dev.pinfold.backup.Ledger.assertProblem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.base.Problem;
import dev.pinfold.documents.storage.Fingerprint;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What comes back is what was there, at each moment, or nothing does.
class RestorationTest extends WithLedger {

  @Test
  void momentsInMergedPiecesComeBack() throws Exception {
    ledger.begin();
    Instant first = ledger.write(3);
    Instant middle = pieces(20);
    ledger.database.compact();
    Instant last = pieces(14);
    assertEquals(3, timeline().pieces().size());
    ledger.assertRestores(first, middle, last);
    assertEquals(List.of(last), timeline().stretches().stream().map(Timeline.Stretch::to).toList());
    assertFalse(ledger.assertRestores(last, Moment.NEWEST).beforeGap());
  }

  @Test
  void aLostDiskGoesOnInTheSameArchiveWithoutANewBase() throws Exception {
    ledger.begin();
    Instant first = pieces(2);
    for (int life = 0; life < 2; life++) {
      Instant archived = pieces(2);
      ledger.write(2);
      ledger.goOnFrom(Moment.NEWEST);
      assertEquals(ledger.history.get(archived), Ledger.documents(ledger.database));
      assertFalse(ledger.archive());
    }
    ledger.assertRestores(first, pieces(1));
    assertEquals(3, timeline().stretches().size());
  }

  @Test
  void whatWasTakenBackComesBackTooAndNoNumberMeansTwoCommits() throws Exception {
    ledger.begin();
    Instant fork = ledger.write(3);
    List<Instant> ends = new ArrayList<>(List.of(fork, pieces(3)));
    for (int life = 0; life < 2; life++) {
      long known = ledger.database.sequence();
      ledger.goOnFrom(Moment.at(fork));
      assertTrue(ledger.database.nextSequence() > known + 1_000_000);
      assertTrue(ledger.archive());
      ends.add(pieces(1));
      assertProblem("changes_gone", () -> ledger.database.changes(known, 1));
    }
    ledger.assertRestores(ends.toArray(Instant[]::new));
    ledger.assertNewest();
    ledger.assertRestores(
        ends.get(1), Moment.NEWEST.in(timeline().stretches().getFirst().branch()));
    assertEquals(List.of(), ledger.database.check(true, _ -> {}).findings());
  }

  @Test
  void piecesMayBeMergedUnderARestore() throws Exception {
    ledger.begin();
    Instant moment = pieces(31);
    ledger.write(1);
    target.before =
        call -> {
          if (call.startsWith("get journal")) {
            target.mend();
            ledger.archiver.step();
          }
        };
    ledger.assertRestores(moment);
    assertEquals(1, timeline().pieces().size());
  }

  @Test
  void aPieceMissingFromTheMiddleIsToldWithTheLastMomentBeforeIt() throws Exception {
    ledger.begin();
    Instant before = pieces(1);
    Instant lost = pieces(1);
    pieces(1);
    Files.delete(root.resolve(timeline().pieces().get(1).name()));
    Problem problem = assertProblem("backup_incomplete", () -> ledger.restore(Moment.NEWEST));
    assertTrue(problem.message().endsWith(before.toString()), problem.message());
    assertTrue(ledger.assertRestores(before, Moment.at(lost)).beforeGap());

    ledger.archiver.survey();
    assertTrue(ledger.archive());
    ledger.assertNewest();
  }

  @Test
  void aFlippedBitInAnyObjectIsToldAndLeavesNothing() throws Exception {
    ledger.begin();
    pieces(2);
    Path to = directory.resolve("to");
    for (String folder : List.of(BaseBackup.FOLDER, Chunk.FOLDER, JournalSegment.FOLDER)) {
      assertFalse(target.list(folder).isEmpty());
      for (String name : target.list(folder).keySet()) {
        flip(name);
        Problem problem =
            assertProblem(
                "backup_damaged",
                () -> new Restoration(ledger.archive).run(Moment.NEWEST, to, (_, _) -> {}));
        assertTrue(problem.message().contains(name), problem.message());
        assertFalse(Files.exists(to) || Files.exists(directory.resolve("to.restoring")));
        flip(name);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"bases, 0", "bases, 3", "chunks, 0", "chunks, 3"})
  void anOlderBaseBackupReplacesADamagedOne(String folder, int laterSegments) throws Exception {
    ledger.begin();
    Instant oldest = timeline().bases().getFirst().end().moment();
    Set<String> sound = target.list(folder).keySet();
    for (int damaged = 0; damaged < 2; damaged++) {
      pieces(2);
      ledger.pass(Ledger.DAY);
      assertTrue(ledger.archive());
    }
    Instant newest = pieces(laterSegments);
    for (String name : target.list(folder).keySet()) {
      if (!sound.contains(name)) {
        flip(name);
      }
    }

    List<String> warnings = new ArrayList<>();
    Restoration.Restored restored =
        new Restoration(ledger.archive)
            .run(
                Moment.NEWEST,
                ledger.free(),
                (back, _) -> assertEquals(ledger.history.get(newest), Ledger.documents(back)),
                warnings::add);
    assertEquals(List.of(newest, oldest), List.of(restored.time(), restored.base()));
    assertEquals(2, warnings.size(), warnings::toString);
    assertProblem(
        "backup_damaged",
        () -> new Verification(new Restoration(ledger.archive), ledger.free()).run(Moment.NEWEST));
  }

  @Test
  void aDamagedSegmentIsReportedWithTheLastRestorePointBeforeIt() throws Exception {
    ledger.begin();
    Instant before = pieces(2);
    pieces(2);
    flip(timeline().pieces().get(2).name());
    String message = assertProblem("backup_damaged", () -> ledger.restore(Moment.NEWEST)).message();
    ledger.assertRestores(
        before, Moment.at(Instant.parse(message.substring(message.lastIndexOf(' ') + 1))));
  }

  @Test
  void whatCannotBeIsRefused() throws Exception {
    assertProblem("backup_missing", () -> ledger.restore(Moment.NEWEST));
    assertFalse(Files.exists(root));
    ledger.begin();
    assertProblem("backup_missing", () -> ledger.restore(Moment.at(Instant.EPOCH)));
    assertProblem(
        "directory_not_empty",
        () ->
            new Restoration(ledger.archive)
                .run(Moment.NEWEST, directory.resolve("db"), (_, _) -> {}));
    Archive unmounted = new Archive(new DirectoryTarget(directory.resolve("share/pins")), null);
    assertProblem("backup_unreachable", unmounted::timeline);
    assertProblem("backup_damaged", () -> Chunk.parse("0".repeat(64) + " 0 1 ../elsewhere"));
  }

  @Test
  void whoMayOnlyReadRestores() throws Exception {
    ledger.begin();
    pieces(1);
    target.before =
        FailingTarget.failing(call -> call.startsWith("put") || call.startsWith("delete"));
    ledger.assertNewest();
  }

  @Test
  void verificationFindsDamageAndANewBaseHealsIt() throws Exception {
    ledger.begin();
    pieces(3);
    Verification verification = new Verification(new Restoration(ledger.archive), ledger.free());
    Fingerprint original = ledger.database.fingerprint();
    long commit = ledger.database.sequence();
    ledger.write(2);
    assertProblem("backup_damaged", () -> verification.run(ledger.database.fingerprint()));
    assertNull(Verification.last(ledger.archive));
    ledger.archive();
    assertEquals(commit, verification.run(original).commit());
    assertEquals(commit, Verification.last(ledger.archive).commit());

    for (String chunk : target.list(Chunk.FOLDER).keySet()) {
      flip(chunk);
    }
    assertProblem("backup_damaged", () -> verification.run(Moment.NEWEST));
    ledger.archiver.distrust();
    assertTrue(ledger.archive());
    assertEquals(
        ledger.database.sequence(), verification.run(ledger.database.fingerprint()).commit());
  }

  @Test
  void commitsThatAreAheadOfTheClockAreRestoredOnlyByTheirExactTime() throws Exception {
    Instant first = ledger.begin().write(1);
    ledger.write(1);
    ledger.pass(Duration.ofMinutes(-5));
    ledger.archive();

    Ledger.assertProblem(
        "backup_time_ambiguous", () -> ledger.restore(Moment.at(first.plusMillis(1))));
    ledger.assertRestores(first);
    ledger.assertNewest();
  }
}
