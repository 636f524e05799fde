package dev.pinfold.pins.documents;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.IndexScan;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.value.Path;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StatusCounterTest {

  @TempDir java.nio.file.Path directory;

  @Test
  void countsStayExactWhenTheOldestEntriesAreRemovedAndOlderOnesAreAdded() {
    Random random = new Random(55);
    StatusCounter counter = new StatusCounter();
    NavigableSet<Integer> stored = new TreeSet<>();
    try (Database database = Database.open(directory)) {
      Collection requests = database.collection("requests");
      requests.createIndex(
          "by-status", Path.parse("owner"), Path.parse("status"), Path.parse("created"));
      for (int round = 0; round < 400; round++) {
        if (random.nextInt(3) == 0 && !stored.isEmpty()) {
          requests.delete("r" + stored.removeFirst());
        } else {
          // Three requests share each creation time.
          int number = random.nextInt(300);
          String json = "{\"owner\": 1, \"status\": 2, \"created\": " + number / 3 + "}";
          requests.put("r" + number, json.getBytes(UTF_8));
          stored.add(number);
        }
        int before = random.nextInt(110);
        int max = random.nextInt(60);
        try (ReadView view = database.readView()) {
          IndexScan scan = view.entries("requests", "by-status").equal(1, 2).lessThan(before);
          assertEquals(
              Math.min(max, stored.headSet(3 * before).size()), counter.count(1, 2, scan, max));
        }
      }
    }
  }
}
