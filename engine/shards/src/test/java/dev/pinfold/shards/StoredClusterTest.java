package dev.pinfold.shards;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.ChangeReader;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.transaction.Change;
import dev.pinfold.documents.transaction.UniqueValues;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Starts a node on a data directory in format 1. Release e2df7b64 wrote the fixture; never
/// regenerate it.
///
/// The node had three shards and was killed in this state:
///
///   - `people` has 30 documents and a unique index, and the counter `visits` is 7.
///   - Shard 2 has two prepared transactions, each of which inserts one document into `transfers`
///     on shard 1 and one on shard 2. Shard 1 has committed the first and not the second.
///   - A split of shard 3 has just started.
class StoredClusterTest {

  @Test
  void recoversDocumentsPreparedTransactionsAndASplit(@TempDir Path directory) throws IOException {
    unzip(directory);
    try (TestNode node = new TestNode(directory, 3);
        Cluster cluster = node.connect()) {
      node.awaitShards(4);
      node.await(
          "both prepared transactions are resolved",
          () -> node.status().tally().orphaned.sum() == 2);
      Database database = cluster.database();
      assertEquals(List.of("people", "transfers"), database.collections());
      assertEquals(List.of("committed", "committed", "first"), transfers(database));
      assertEquals(7, database.counter("visits"));

      Collection people = database.collection("people");
      assertEquals(30, people.count());
      for (int i = 0; i < 30; i++) {
        assertEquals(
            "{\"mail\":\"m" + i + "\",\"n\":" + i + "}", new String(people.get("p" + i), UTF_8));
      }
      assertTrue(
          UniqueValues.isDuplicate(
              assertThrows(
                  ProblemException.class,
                  () -> people.put("other", "{\"mail\":\"m7\"}".getBytes(UTF_8)))));
      assertEquals(List.of(), database.check(true, _ -> {}).findings());

      // The shards of the fixture have no history of their slots.
      ChangeReader reader = database.changeReader();
      people.delete("p0");
      assertEquals(
          List.of(new Change("people", "p0", Change.Kind.DELETED, "")), reader.peek().changes());
    }
  }

  /// Returns the sorted ids in `transfers`, without the digits that select their shard.
  private static List<String> transfers(Database database) {
    List<String> ids = new ArrayList<>();
    try (ReadView view = database.readView();
        DocumentCursor all = view.scan("transfers", null)) {
      while (all.next()) {
        ids.add(all.id().replaceAll("\\d", ""));
      }
    }
    return ids.stream().sorted().toList();
  }

  private void unzip(Path directory) throws IOException {
    try (ZipInputStream zip = new ZipInputStream(getClass().getResourceAsStream("format-1.zip"))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = directory.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
      }
    }
  }
}
