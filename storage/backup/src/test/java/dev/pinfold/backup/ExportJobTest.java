package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.base.ProblemException;
import dev.pinfold.systems.Poll;
import dev.pinfold.volumes.spec.Grid;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Servers share the parts of an export, and archived changes continue it.
class ExportJobTest implements ExportJob.Content {
  private static final Duration LEASE = Duration.ofHours(1);
  private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

  @TempDir Path directory;
  private volatile Instant now = START;
  private long seen;
  private Archive archive;
  private ChangeArchive changes;
  private final List<Integer> written = new ArrayList<>();
  private IntConsumer duringPart = _ -> {};

  @BeforeEach
  void open() {
    archive = new Archive(new DirectoryTarget(directory.resolve("archive")), new byte[32]);
    changes = new ChangeArchive(archive, () -> now);
    changes.restart(ChangeArchive.numberOf(now));
  }

  @Override
  public long write(
      ExportJob.Plan plan, int part, ExportParts.Section section, Consumer<byte[]> sink) {
    if (section != ExportParts.Section.PINS) {
      return 0;
    }
    duringPart.accept(part);
    written.add(part);
    sink.accept(("part " + part + " of " + plan.parts() + "\n").getBytes(UTF_8));
    return seen;
  }

  private ExportJob job(String holder) {
    return new ExportJob(archive, holder, LEASE, () -> now, this);
  }

  /// Archives one change per second after a head.
  private void archiveUntil(ChangeArchive.Head head, int second) throws IOException {
    now = START.plusSeconds(second);
    changes.append(
        head,
        number(second),
        (after, sink) -> {
          long next = after + 1_000_000;
          sink.accept(((next - number(0)) / 1_000_000 + "\n").getBytes(UTF_8), next);
          return next;
        });
  }

  private static long number(int second) {
    return ChangeArchive.numberOf(START.plusSeconds(second));
  }

  private ExportJob.Plan begin(int parts) {
    job("one").begin(changes.head(), 0, parts);
    return ExportJob.plan(archive);
  }

  private Export exportAndArchiveUntil(int second) throws IOException {
    ExportJob.Plan plan = begin(1);
    assertTrue(job("one").work(plan));
    assertNull(job("one").finish(plan, changes.head()));
    archiveUntil(changes.head(), second);
    return job("one").finish(plan, changes.head());
  }

  private static String text(InputStream in) throws IOException {
    try (in) {
      return new String(in.readAllBytes(), UTF_8).replace('\n', ',');
    }
  }

  private void prune() {
    new Pruning(archive, new Pruning.Policy(Duration.ofSeconds(15), Grid.parse("1x1w")), () -> now)
        .run();
  }

  @Test
  void work_oneServerFails_keepsFinishedPartsThroughPruning() throws IOException {
    exportAndArchiveUntil(10);
    written.clear();
    ExportJob.Plan plan = begin(3);
    AtomicBoolean failing = new AtomicBoolean(true);
    duringPart =
        part -> {
          if (written.size() == 1 && failing.getAndSet(false)) {
            assertFalse(job("two").work(plan));
            throw new IllegalStateException("the first server fails");
          }
        };
    assertThrows(IllegalStateException.class, () -> job("one").work(plan));
    duringPart = _ -> {};
    prune();
    assertTrue(job("two").work(plan));
    assertEquals(List.of(0, 1, 2), written.stream().sorted().toList());
    archiveUntil(changes.head(), 20);
    assertEquals(
        "part 0 of 3,part 1 of 3,part 2 of 3,11,12,",
        text(job("two").finish(plan, changes.head())));
  }

  private String text(Export export) throws IOException {
    ExportParts parts = ExportParts.of(archive, export);
    return text(parts.open(ExportParts.Section.PINS, _ -> true)) + text(parts.changes());
  }

  /// Stores one change per second for a range, as `SECOND/INDEX`.
  private RangeSegment range(int index, int after, int last) throws IOException {
    List<RangeSegment> parts = new ArrayList<>();
    changes.write(
        1,
        index,
        number(after),
        number(last),
        (position, sink) -> {
          long next = position + 1_000_000;
          sink.accept(((next - number(0)) / 1_000_000 + "/" + index + "\n").getBytes(UTF_8), next);
          return next;
        },
        parts::add);
    return parts.getFirst();
  }

  @Test
  void open_rangesThatEndAtDifferentTimes_returnsEachChangeOnce() throws IOException {
    RangeSegment ahead = range(1, 0, 4);
    changes.append(changes.head(), number(2), List.of(range(0, 0, 2), ahead));
    changes.append(changes.head(), number(3), List.of(range(0, 2, 3), ahead));
    // Another server takes the second range over.
    changes.append(changes.head(), number(5), List.of(range(0, 3, 5), range(1, 3, 5)));
    archiveUntil(changes.head(), 6);

    assertEquals("2/0,2/1,3/0,3/1,4/0,5/0,4/1,5/1,6,", text(changes.open(number(1), number(6))));
  }

  @Test
  void open_objectsOutsideThePeriodArePruned_returnsItsChanges() throws IOException {
    RangeSegment before = range(1, 0, 2);
    RangeSegment after = range(1, 4, 6);
    changes.append(
        changes.head(), number(6), List.of(range(0, 0, 6), before, range(1, 2, 4), after));
    RangeSegment.folders(archive).delete(List.of(before.name(), after.name()));

    assertEquals("3/0,4/0,3/1,4/1,", text(changes.open(number(2), number(4))));
  }

  @Test
  void reach_missingObjectOfARange_stopsBeforeItAndWarns() throws IOException {
    Export export = exportAndArchiveUntil(5);
    RangeSegment lost = range(1, 5, 9);
    changes.append(changes.head(), number(9), List.of(range(0, 5, 9), lost));
    assertEquals(START.plusSeconds(9), changes.reach(export, Moment.NEWEST, Assertions::fail));

    RangeSegment.folders(archive).delete(List.of(lost.name()));
    List<String> warnings = new ArrayList<>();
    assertEquals(START.plusSeconds(5), changes.reach(export, Moment.NEWEST, warnings::add));
    assertEquals(1, warnings.size());
  }

  @Test
  void prune_exportsWithChangesByRange_keepsOnlyWhatTheKeptOnesNeed() throws IOException {
    for (int second = 10; second <= 60; second += 10) {
      ExportJob.Plan plan = begin(second == 30 ? 4 : 2);
      job("one").work(plan);
      now = START.plusSeconds(second);
      changes.append(
          changes.head(),
          number(second),
          List.of(range(0, second - 10, second), range(1, second - 10, second)));
      job("one").finish(plan, changes.head());
    }
    prune();

    List<Export> kept = Export.list(archive);
    assertTrue(kept.size() < 6, kept::toString);
    for (Export export : kept) {
      long first = (export.change() - number(0)) / 1_000_000 + 1;
      assertEquals(
          "part 0 of 2,part 1 of 2,%d/0,%d/0,%1$d/1,%2$d/1,".formatted(first, first + 1),
          text(export));
    }
    assertEquals(2 * kept.size(), archive.list(ExportParts.LISTS).size());
    assertEquals(1, ExportParts.folder(archive, 0).list(Chunk.FOLDER).size());
    assertEquals(0, ExportParts.folder(archive, 3).list(Chunk.FOLDER).size());
    String hour = RangeSegment.foldersOf(number(0), number(60)).findFirst().orElseThrow();
    assertEquals(2 * kept.size(), RangeSegment.folders(archive).list(hour).size());
  }

  @Test
  void finish_partSawNumbersAheadOfTheClock_endsAfterThem() throws IOException {
    seen = number(30);
    assertEquals(START.plusSeconds(32), exportAndArchiveUntil(40).ended());
  }

  @Test
  void hold_nothingIsRead_isRenewedUntilClosed() {
    try (Hold _ = new Hold(archive, () -> now, Duration.ofMillis(1))) {
      now = START.plus(Duration.ofHours(1));
      Poll.every(5, Duration.ofMinutes(1))
          .until("the hold is renewed", () -> !Hold.all(archive, () -> now).get(true).isEmpty());
    }
    assertTrue(archive.list("holds").isEmpty());
  }

  @Test
  void finish_chunkIsMissing_discardsThePlan() throws IOException {
    ExportJob.Plan plan = begin(1);
    job("one").work(plan);
    archiveUntil(changes.head(), 5);
    Archive folder = ExportParts.folder(archive, 0);
    folder.delete(List.copyOf(folder.list(Chunk.FOLDER).keySet()));
    assertThrows(ProblemException.class, () -> job("one").finish(plan, changes.head()));
    assertNull(ExportJob.plan(archive));
    assertEquals(List.of(), Export.list(archive));
  }

  @Test
  void open_overlappingSegments_returnsEachChangeOnce() throws IOException {
    ChangeArchive.Head first = changes.head();
    archiveUntil(first, 3);
    archiveUntil(first, 6);
    assertEquals("2,3,4,5,", text(changes.open(number(1), number(5))));
  }

  @Test
  void reach_damagedOrMissingSegment_stopsBeforeItAndWarns() throws IOException {
    Export export = exportAndArchiveUntil(5);
    archiveUntil(changes.head(), 9);
    assertEquals(now, changes.reach(export, Moment.NEWEST, Assertions::fail));
    Path last = directory.resolve("archive").resolve(archive.list("changes").lastKey());
    List<String> warnings = new ArrayList<>();
    Files.write(last, new byte[100]);
    assertEquals(START.plusSeconds(5), changes.reach(export, Moment.NEWEST, warnings::add));
    Files.delete(last);
    assertEquals(START.plusSeconds(5), changes.reach(export, Moment.NEWEST, warnings::add));
    assertEquals(2, warnings.size());
  }

  @Test
  void reach_timeThatTheClockSkippedAndReturnedTo_isRejected() throws IOException {
    Export export = exportAndArchiveUntil(5);
    Instant ahead = START.plusSeconds(3_600);
    long number = ChangeArchive.numberOf(ahead);
    changes.append(
        changes.head(),
        number,
        (_, sink) -> {
          sink.accept(new byte[1], number);
          return number;
        });
    now = START.plusSeconds(60);
    new ClockSetbacks(archive, () -> now).note(ahead);
    now = ahead.plusSeconds(1);

    Ledger.assertProblem(
        "backup_time_ambiguous",
        () -> changes.reach(export, Moment.at(START.plusSeconds(100)), Assertions::fail));
    for (Instant time : List.of(START.plusSeconds(3), START.plusSeconds(5))) {
      assertEquals(time, changes.reach(export, Moment.at(time), Assertions::fail));
    }
  }

  @Test
  void reach_exportOfAnEarlierRelease_endsWithIt() throws IOException {
    try (ExportWriter.Turn turn =
        new ExportWriter(archive, "old", LEASE, () -> now).takeTurn("cql-1")) {
      Export export = turn.write(1, 1, sink -> sink.accept(new byte[1]));
      archiveUntil(changes.head(), 5);
      assertEquals(START, changes.reach(export, Moment.NEWEST, Assertions::fail));
      assertEquals(List.of(START), changes.listedReach(List.of(export)));
    }
  }

  @Test
  void listedReach_gapBetweenTwoExports_endsTheFirstBeforeIt() throws IOException {
    Export first = exportAndArchiveUntil(5);
    archiveUntil(changes.head(), 9);
    changes.restart(number(20));
    now = START.plusSeconds(20);
    Export second = exportAndArchiveUntil(25);
    archiveUntil(changes.head(), 30);
    assertEquals(
        List.of(START.plusSeconds(9), START.plusSeconds(30)),
        changes.listedReach(List.of(first, second)));
  }

  @Test
  void prune_manyExports_keepsEverySecondOfTheWindow() throws IOException {
    for (int second = 10; second <= 60; second += 10) {
      exportAndArchiveUntil(second);
    }
    prune();
    // The window has three, and the export before it needs the changes during its own time.
    assertEquals(4, archive.list("changes").size());
    for (int second = 45; second <= 60; second++) {
      Moment moment = Moment.at(START.plusSeconds(second));
      assertEquals(
          START.plusSeconds(second),
          changes.reach(Export.upTo(archive, moment).getFirst(), moment, Assertions::fail));
    }
  }
}
