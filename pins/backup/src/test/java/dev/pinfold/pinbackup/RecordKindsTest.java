package dev.pinfold.pinbackup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Archiver;
import dev.pinfold.backup.Export;
import dev.pinfold.backup.ExportWriter;
import dev.pinfold.backup.Moment;
import dev.pinfold.backup.Restoration;
import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.documents.Database;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.move.Move;
import dev.pinfold.pins.move.MoveStatus;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.move.Phase;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.state.StateExport;
import dev.pinfold.pins.state.StateImport;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Copies a store that has one record of every declared kind, in each way that Pinfold offers.
class RecordKindsTest {
  private static final Clock CLOCK = Clock.systemUTC();
  private static final String ID = "sample";

  @TempDir Path directory;
  private Database database;
  private Backend source;
  private Backend target;
  private Archive archive;

  @BeforeEach
  void open() {
    database = Database.open(directory.resolve("source"));
    source = backend("source", database);
    target = backend("target", Database.open(directory.resolve("target")));
    archive = new Archive(new DirectoryTarget(directory.resolve("archive")), null);
    for (RecordKind kind : RecordKind.values()) {
      kind.put(source.registry(), ID, sample(kind));
    }
  }

  @AfterEach
  void close() {
    source.pins().close();
    target.pins().close();
  }

  private static Backend backend(String name, Database database) {
    return new Backend(
        name,
        new DocumentPinStore(database, new PinRules(RetryPolicy.DEFAULT), CLOCK),
        new DocumentRegistry(database));
  }

  private static byte[] sample(RecordKind kind) {
    return "{\"id\":\"%s\",\"kind\":\"%s\"}".formatted(ID, kind).getBytes(UTF_8);
  }

  private static void assertKinds(Predicate<RecordKind> expected, Backend copy) {
    for (RecordKind kind : RecordKind.values()) {
      assertArrayEquals(
          expected.test(kind) ? sample(kind) : null, kind.get(copy.registry(), ID), kind.name());
    }
  }

  @Test
  void export_recordOfEachKind_keepsTheExportedKinds() throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    StateExport.write(source, CLOCK, file::writeBytes);
    StateImport.run(new ByteArrayInputStream(file.toByteArray()), target, _ -> {});
    assertKinds(RecordKind::isExported, target);
  }

  @Test
  void keyspaceBackup_recordOfEachKind_keepsTheExportedKinds() throws IOException {
    ExportWriter writer = new ExportWriter(archive, "test", Duration.ofMinutes(1), CLOCK);
    try (ExportWriter.Turn turn = writer.takeTurn("test")) {
      turn.write(0, 0, sink -> StateExport.write(source, CLOCK, sink));
    }
    try (InputStream in = Export.list(archive).getLast().open(archive)) {
      StateImport.run(in, target, _ -> {});
    }
    assertKinds(RecordKind::isExported, target);
  }

  @Test
  void continuousBackup_recordOfEachKind_keepsAllKinds() throws IOException {
    var options =
        new Archiver.Options(
            "test", directory.resolve("scratch"), Duration.ofDays(1), Duration.ofMinutes(1));
    try (Archiver archiver = new Archiver(database, archive, options, CLOCK)) {
      archiver.step();
      archiver.base();
      archiver.step();
    }
    Path restored = directory.resolve("restored");
    new Restoration(archive).run(Moment.NEWEST, restored, (_, _) -> {});
    try (Database copy = Database.open(restored)) {
      assertKinds(_ -> true, backend("restored", copy));
    }
  }

  @Test
  void migration_recordOfEachKind_keepsTheExportedKinds() {
    try (Mover mover = Mover.start(source, _ -> target, CLOCK)) {
      MoveStatus status = mover.begin(target.name(), 0);
      while (status.state().phase() != Phase.READY) {
        assertNull(status.failure());
        LockSupport.parkNanos(1_000_000);
        status = Objects.requireNonNull(mover.status());
      }
      mover.tell(Move::switchOver);
    }
    assertKinds(RecordKind::isExported, target);
  }

  @Test
  void omission_kindIsNotExported_isExplainedInTheManual() throws IOException {
    List<String> manual = Files.readAllLines(Path.of("../../docs/reference/storage-formats.md"));
    for (RecordKind kind : RecordKind.values()) {
      String row = "| `" + kind.storedName() + "` | " + kind.omission() + " |";
      assertTrue(kind.isExported() || manual.contains(row), "storage-formats.md lacks " + row);
    }
  }

  @Test
  void storedName_allKinds_isUnique() {
    assertEquals(
        RecordKind.values().length,
        Stream.of(RecordKind.values()).map(RecordKind::storedName).distinct().count());
  }
}
