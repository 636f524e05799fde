package dev.pinfold.pins.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.pins.records.RecordIndex;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordIndexTest {

  private record Note(String owner) {}

  private static final RecordTable<Note> NOTES = RecordTable.of(RecordKind.SELFTEST, Note.class);
  private static final RecordIndex<Note> INDEX =
      new RecordIndex<>(NOTES, note -> List.of(note.owner()));

  private Stage stage;

  /// Writes the records as release 1.0.0 does, without entries.
  @BeforeEach
  void fill(@TempDir Path directory) {
    stage = new Stage(directory);
    for (int i = 100; i < 350; i++) {
      NOTES.put(stage.registry, "n" + i, new Note(i % 100 == 7 ? "al" : "alice"));
    }
  }

  @AfterEach
  void close() {
    stage.close();
  }

  private void backfill() {
    String position = "";
    do {
      position = INDEX.backfill(stage.registry, position);
    } while (!position.isEmpty());
  }

  private Set<String> candidates(String after, int max) {
    return INDEX.candidates(stage.registry, List.of("al"), after, max).keySet();
  }

  @Test
  void candidates_areAllRecordsUntilTheIndexIsComplete() {
    INDEX.backfill(stage.registry, "");
    assertEquals(250, candidates("", 10).size());
    backfill();
    assertEquals(Set.of("n107", "n207", "n307"), candidates("", 10));
    assertEquals(Set.of("n207"), candidates("n107", 1));
    RecordIndex.invalidateAll(stage.registry);
    assertEquals(250, candidates("", 10).size());
  }

  @Test
  void candidates_entriesWithoutRecords_areSkipped() {
    backfill();
    NOTES.remove(stage.registry, "n107");
    INDEX.remove(stage.registry, "n207", new Note("al"));
    INDEX.add(stage.registry, "n208", new Note("bob"));
    assertEquals(Set.of("n307"), candidates("", 1));
    assertEquals(Set.of(), candidates("n307", 1));
  }
}
