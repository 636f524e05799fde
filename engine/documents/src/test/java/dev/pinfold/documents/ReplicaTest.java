package dev.pinfold.documents;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.query.FilterParser;
import dev.pinfold.documents.query.Query;
import dev.pinfold.documents.storage.JournalEntry;
import dev.pinfold.documents.transaction.Consensus;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.value.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A replica's reader knows all that its leader does, from the entries alone.
class ReplicaTest {

  @TempDir java.nio.file.Path directory;

  /// That of a replica that is its own majority.
  private record Alone(Replica replica, int underWayMax, int format) implements Consensus {
    @Override
    public CompletableFuture<?> propose(byte[] entry) {
      replica.apply(JournalEntry.of(entry));
      replica.apply(JournalEntry.of(entry));
      return CompletableFuture.completedFuture(true);
    }
  }

  @Test
  void followsSchemasIndexesAndCollections() {
    Database.open(directory).close();
    Random random = new Random(7);
    try (Replica replica = new Replica(directory, DatabaseOptions.DEFAULT, 0)) {
      for (int tenure = 0; tenure < 4; tenure++) {
        try (Database leader = replica.lead(new Alone(replica, 1, Engine.FORMAT))) {
          for (int step = 0; step < 100; step++) {
            change(leader, random);
            assertEquals(picture(leader), picture(replica.reader()), tenure + "/" + step);
          }
        }
      }
      ProblemException refused =
          assertThrows(
              ProblemException.class, () -> replica.reader().collection("c0").delete("d0"));
      assertEquals("not_leader", refused.problem().code());
    }
  }

  private static void change(Database database, Random random) {
    Collection collection = database.collection("c" + random.nextInt(3));
    String other = "c" + random.nextInt(3);
    switch (random.nextInt(20)) {
      case 0 -> collection.drop();
      case 1 -> collection.deleteAll(FilterParser.parse("{}"), _ -> {});
      case 2 -> {
        if (!other.equals(collection.name())) {
          database.collection(other).drop();
          collection.rename(other);
        }
      }
      case 3, 4 -> {
        if (!collection.dropIndex("k")) {
          collection.createIndex("k", Path.of("k"));
        }
      }
      case 5, 6 -> collection.delete("d" + random.nextInt(9));
      default ->
          collection.put(
              "d" + random.nextInt(9),
              "{\"k\":%d,\"n%d\":[1]}"
                  .formatted(random.nextInt(3), random.nextInt(9))
                  .getBytes(UTF_8));
    }
  }

  private static List<Object> picture(Database database) {
    List<Object> picture = new ArrayList<>(List.of(database.sequence()));
    for (String name : List.of("c0", "c1", "c2")) {
      Collection collection = database.collection(name);
      assertEquals(collection.schema().size(), collection.schemaVersion());
      picture.addAll(List.of(collection.count(), collection.schemaVersion(), collection.indexes()));
      collection
          .find(Query.where("{\"k\":1}"))
          .documents()
          .forEach(found -> picture.add(new String(found.json(), UTF_8)));
    }
    return picture;
  }
}
