package dev.pinfold.shards;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.ChangeReader;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.transaction.Change;
import dev.pinfold.documents.transaction.CommittedChanges;
import dev.pinfold.documents.value.Path;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Reads the changes of a one-node cluster whose shards are split and merged.
@Tag("shards")
class ChangeReaderTest {

  /// Enough that a random hash key leaves no shard empty. Some cannot serve as hash tags.
  private static final List<String> IDS =
      IntStream.range(0, 24).mapToObj(i -> List.of("d", "{tag}", "a}b").get(i % 3) + i).toList();

  private static final byte[] EMPTY = "{}".getBytes(UTF_8);

  /// The changes of each document: the written field, or the kind of a change to all of it.
  private final Map<String, List<String>> written = new TreeMap<>();

  @Test
  void returnsEachChangeOnceAndInOrderAcrossSplitsAndMerges(@TempDir java.nio.file.Path directory)
      throws IOException {
    try (TestNode node = new TestNode(directory, 1);
        Cluster cluster = node.connect()) {
      Database database = cluster.database();
      database.collection("things").put("early", EMPTY);
      ChangeReader live = database.changeReader();
      String start = live.position();
      Map<String, List<String>> followed = new TreeMap<>();
      for (String id : IDS) {
        database.collection("things").put(id, EMPTY);
        note(written, id, "CREATED");
      }

      cluster.split(1, null);
      update(database, "duringSplit");
      node.awaitShards(2);
      update(database, "afterSplit");
      drain(live, followed);
      assertEquals(written, followed);
      assertCode("changes_gone", () -> database.changeReader(Instant.EPOCH));

      // The first shard is removed, so a reader from the start needs its archived log.
      cluster.merge(1, 2);
      update(database, "duringMerge");
      node.awaitShards(1);
      for (String id : IDS) {
        database.collection("things").delete(id);
        note(written, id, "DELETED");
      }
      drain(live, followed);
      assertEquals(written, followed);
      assertEquals(written, readWithResumptions(database, start));
      assertEquals(List.of("notes", "things"), database.collections());

      String end = live.position();
      assertCode(
          "changes_gone",
          () -> database.changeReader(end.substring(0, 20) + "00000000ffffffff").peek());
      for (String invalid : List.of("", "0000000000000001", end + end, "ff" + end.substring(2))) {
        assertCode("invalid_change_position", () -> database.changeReader(invalid));
      }
    }
  }

  /// Sets a field in every document, each in one commit with a note.
  private void update(Database database, String field) {
    for (String id : IDS) {
      database.transact(
          transaction -> {
            transaction.set("things", id, Path.of(field), "1".getBytes(UTF_8));
            return transaction.put(
                "notes", transaction.colocatedId(id, field + IDS.indexOf(id)), EMPTY);
          });
      note(written, id, field);
    }
  }

  private static void drain(ChangeReader reader, Map<String, List<String>> into) {
    for (CommittedChanges commit = reader.peek(); commit != null; commit = reader.peek()) {
      note(into, commit);
      reader.advance();
    }
    assertTrue(reader.isCaughtUp());
  }

  /// Opens a new reader before and after each commit.
  private static Map<String, List<String>> readWithResumptions(Database database, String start) {
    Map<String, List<String>> read = new TreeMap<>();
    ChangeReader reader = database.changeReader(start);
    for (CommittedChanges commit = reader.peek(); commit != null; commit = reader.peek()) {
      assertFalse(reader.isCaughtUp());
      reader = database.changeReader(reader.position());
      assertEquals(commit, reader.peek());
      note(read, commit);
      reader.advance();
      reader = database.changeReader(reader.position());
    }
    return read;
  }

  private static void note(Map<String, List<String>> into, CommittedChanges commit) {
    for (Change change : commit.changes()) {
      if (change.collection().equals("things")) {
        boolean isUpdate = change.kind() == Change.Kind.UPDATED;
        assertEquals(isUpdate ? 2 : 1, commit.changes().size(), commit::toString);
        note(into, change.id(), isUpdate ? change.path() : change.kind().name());
      }
    }
  }

  private static void note(Map<String, List<String>> into, String id, String change) {
    into.computeIfAbsent(id, _ -> new ArrayList<>()).add(change);
  }

  private static void assertCode(String code, Executable call) {
    assertEquals(code, assertThrows(ProblemException.class, call).problem().code());
  }
}
