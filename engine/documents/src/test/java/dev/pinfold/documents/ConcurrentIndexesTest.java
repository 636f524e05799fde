package dev.pinfold.documents;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.documents.query.Filter;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.value.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Changes the indexes of different collections at the same time, as applications do at startup.
class ConcurrentIndexesTest {
  private static final int COLLECTIONS = 40;
  private static final byte[] DOCUMENT = "{\"mail\":\"a@example.org\"}".getBytes(UTF_8);

  @TempDir java.nio.file.Path directory;

  @Test
  void createIndex_onSeveralCollectionsAtOnce_sharesNoEntries() throws Exception {
    try (Database database = Database.open(directory)) {
      inParallel(database, ConcurrentIndexesTest::createIndex);
      assertIndependent(database);
    }
  }

  @Test
  void deleteAll_onSeveralCollectionsAtOnce_sharesNoEntries() throws Exception {
    try (Database database = Database.open(directory)) {
      for (int i = 0; i < COLLECTIONS; i++) {
        createIndex(database.collection("c" + i));
      }
      inParallel(database, collection -> collection.deleteAll(Filter.all(), _ -> {}));
      assertIndependent(database);
    }
  }

  private static void createIndex(Collection collection) {
    collection.createIndex("mail", IndexRule.UNIQUE, Path.of("mail"));
  }

  private static void assertIndependent(Database database) throws Exception {
    inParallel(database, collection -> collection.put(collection.name(), DOCUMENT));
    assertEquals(List.of(), database.check(false, _ -> {}).findings());
  }

  private static void inParallel(Database database, Consumer<Collection> action) throws Exception {
    List<Future<?>> results = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(8)) {
      for (int i = 0; i < COLLECTIONS; i++) {
        Collection collection = database.collection("c" + i);
        results.add(threads.submit(() -> action.accept(collection)));
      }
    }
    for (Future<?> result : results) {
      result.get();
    }
  }
}
