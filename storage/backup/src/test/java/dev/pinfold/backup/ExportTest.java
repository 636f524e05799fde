package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.base.ProblemException;
import dev.pinfold.volumes.spec.Grid;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Exports come back as they were written, have one writer at a time, and are pruned by the policy.
class ExportTest {

  private static final String KEYSPACE = "cql-1";
  private static final Duration LEASE = Duration.ofHours(1);
  private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

  @TempDir Path directory;

  private volatile Instant now = START;
  private FailingTarget target;
  private Archive archive;

  @BeforeEach
  void open() {
    target = new FailingTarget(new DirectoryTarget(directory.resolve("archive")));
    archive = new Archive(target, new byte[32]);
  }

  private ExportWriter writer(String name) {
    return new ExportWriter(archive, name, LEASE, () -> now);
  }

  private Export write(String content) {
    try (ExportWriter.Turn turn = writer("one").takeTurn(KEYSPACE)) {
      return turn.write(1, 1, sink -> sink.accept(content.getBytes(UTF_8)));
    }
  }

  private byte[] read(Export export) throws IOException {
    try (InputStream in = export.open(archive)) {
      return in.readAllBytes();
    }
  }

  private void prune(String grid) {
    new Pruning(archive, new Pruning.Policy(Duration.ofDays(3), Grid.parse(grid)), () -> now).run();
  }

  private static void assertFails(String code, Executable action) {
    assertEquals(code, assertThrows(ProblemException.class, action).problem().code());
  }

  @Test
  void contentOfSeveralChunksComesBack() throws IOException {
    byte[] piece = new byte[Chunk.BYTES / 2 + 7];
    new Random(1).nextBytes(piece);
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    try (ExportWriter.Turn turn = writer("one").takeTurn(KEYSPACE)) {
      turn.write(
          5, 6, sink -> Collections.nCopies(3, piece).forEach(sink.andThen(all::writeBytes)));
    }
    assertEquals(List.of(new Export(1, START, START, 5, 6, all.size())), Export.list(archive));
    assertArrayEquals(all.toByteArray(), read(Export.list(archive).getFirst()));
  }

  @Test
  void anUnfinishedExportIsNotListedAndItsChunksArePruned() throws IOException {
    Export first = write("first");
    target.before = FailingTarget.failing(call -> call.startsWith("put exports/"));
    assertFails("backup_unreachable", () -> write("second"));
    target.mend();
    assertEquals(List.of(first), Export.list(archive));
    prune("1x1w");
    assertEquals(1, target.list(Chunk.FOLDER).size());
    assertEquals("first", new String(read(first), UTF_8));
  }

  @Test
  void serversTakeTurnsAndOneThatLostItsLeaseRecordsNothing() {
    ExportWriter other = writer("other");
    try (ExportWriter.Turn turn = writer("one").takeTurn(KEYSPACE)) {
      assertFails("backup_in_use", () -> other.takeTurn(KEYSPACE));
      now = now.plus(LEASE.multipliedBy(2));
      try (ExportWriter.Turn _ = other.takeTurn(KEYSPACE)) {
        assertFails("backup_in_use", () -> turn.write(1, 1, sink -> sink.accept(new byte[1])));
      }
    }
    assertEquals(List.of(), Export.list(archive));
    assertEquals(1, write("after the release").number());
  }

  @Test
  void anotherKeyspaceIsRejected() {
    write("first");
    assertFails("backup_of_another_database", () -> writer("other").requireOwn("cql-2"));
    assertFails("backup_of_another_database", () -> writer("other").takeTurn("cql-2"));
  }

  @Test
  void aRestorePointSelectsTheExportsThatEndedBeforeIt() {
    Export slow;
    try (ExportWriter.Turn turn = writer("one").takeTurn(KEYSPACE)) {
      slow = turn.write(1, 1, _ -> now = now.plusSeconds(10));
    }
    assertFails("backup_missing", () -> Export.upTo(archive, Moment.at(START.plusSeconds(9))));
    assertEquals(List.of(slow), Export.upTo(archive, Moment.at(now)));
    now = START.minus(Duration.ofDays(1));
    Export afterClockChange = write("newer");
    assertEquals(List.of(afterClockChange, slow), Export.upTo(archive, Moment.NEWEST));
  }

  @Test
  void pruningKeepsTheWindowAndTheGrid() throws IOException {
    List<Export> all = new ArrayList<>();
    for (int day = 0; day < 20; day++) {
      now = START.plus(Duration.ofDays(day));
      all.add(write("day " + day));
      prune("1x1w");
    }
    // Weeks start on Thursdays, which are days 9 and 16.
    assertEquals(IntStream.of(9, 16, 17, 18, 19).mapToObj(all::get).toList(), Export.list(archive));
    assertEquals(5, target.list(Chunk.FOLDER).size());
    assertEquals("day 9", new String(read(all.get(9)), UTF_8));

    // A long outage does not use up the window.
    now = now.plus(Duration.ofDays(400));
    write("after the outage");
    prune("1x1h");
    assertTrue(Export.list(archive).containsAll(all.subList(18, 20)));
  }

  @Test
  void anOpenExportIsNotPruned() throws IOException {
    now = Instant.now().minus(Duration.ofDays(6));
    Export oldest = write("oldest");
    for (int i = 0; i < 3; i++) {
      now = now.plus(Duration.ofDays(2));
      write("later " + i);
    }
    try (InputStream in = oldest.open(archive)) {
      assertFails("backup_held", () -> prune("1x1h"));
      assertEquals("oldest", new String(in.readAllBytes(), UTF_8));
    }
  }
}
