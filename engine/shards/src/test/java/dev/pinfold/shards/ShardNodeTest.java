package dev.pinfold.shards;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.WriteBatch;
import dev.pinfold.documents.query.IndexRule;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Runs the router and the leaders on one node. The tests with several nodes and with failures are
/// in `engine/verify`.
class ShardNodeTest {

  /// Enough that a random hash key leaves no half of the slots empty.
  private static final int DOCUMENTS = 64;

  private static final byte[] EMPTY = "{}".getBytes(UTF_8);

  @Test
  void splitsAShardAndCommitsACrossShardTransaction(@TempDir Path directory) throws IOException {
    try (TestNode node = new TestNode(directory, 1);
        Cluster cluster = node.connect()) {
      Database database = cluster.database();
      Collection accounts = database.collection("accounts");
      database.transact(transaction -> setAll(transaction, 1));
      assertEquals(0, node.status().tally().decided.sum(), "two-phase commits on one shard");

      cluster.split(1, null);
      node.awaitShards(2);
      assertEquals(DOCUMENTS, accounts.count());
      assertEquals(Collections.nCopies(DOCUMENTS, balance(1)), balances(database));

      database.transact(transaction -> setAll(transaction, 2));
      assertEquals(1, node.status().tally().decided.sum(), "two-phase commits");
      assertThrows(
          IllegalStateException.class,
          () ->
              database.transact(
                  transaction -> {
                    setAll(transaction, 3);
                    throw new IllegalStateException("roll back");
                  }));

      assertEquals(Collections.nCopies(DOCUMENTS, balance(2)), balances(database));
      assertEquals(2, database.counter("commits"));
      assertBatchesAreAtomic(database);
      assertEquals(List.of(), database.check(true, _ -> {}).findings());
    }
    try (Database local = Database.open(directory.resolve("local"))) {
      assertBatchesAreAtomic(local);
    }
  }

  /// The prepared shard asks for the outcome through the connection pool of the coordinator.
  @Test
  void resolvesAPreparedTransactionThatItsOwnNodeCoordinated(@TempDir Path directory)
      throws IOException {
    try (TestNode node = new TestNode(directory, 2)) {
      Database database = node.database();
      database.transact(transaction -> setAll(transaction, 1));
      var x = dev.pinfold.documents.value.Path.parse("x");
      var y = dev.pinfold.documents.value.Path.parse("y");
      database.collection("accounts").createIndex("two", x, y);
      // The shard of the first account decides, so this tries both shards in both roles.
      for (int i = 1; i <= DOCUMENTS / 4; i++) {
        String first = "a" + i;
        assertCode(
            "transaction_broken",
            () -> database.transact(transaction -> failOnTheDecidingShard(transaction, first)));
        long aborted = i;
        node.await(
            "the prepared shard has the outcome",
            () -> node.status().tally().orphaned.sum() == aborted);
      }
      assertEquals(Collections.nCopies(DOCUMENTS, balance(1)), balances(database));
    }
  }

  /// Writes all accounts, and ignores a failed write to the first, whose shard then cannot commit.
  private static boolean failOnTheDecidingShard(DatabaseTransaction transaction, String first) {
    transaction.put("accounts", first, EMPTY);
    setAll(transaction, 2);
    byte[] unindexable = "{\"x\":[1,2],\"y\":[1,2]}".getBytes(UTF_8);
    assertThrows(ProblemException.class, () -> transaction.put("accounts", first, unindexable));
    return true;
  }

  /// Writes batches for one shard, for several shards, and for a collection with a unique index.
  private static void assertBatchesAreAtomic(Database database) {
    var n = dev.pinfold.documents.value.Path.parse("n");
    database.collection("unique").createIndex("by-n", IndexRule.UNIQUE, n);
    database.write(new WriteBatch());
    for (String target : List.of("plain {tag}", "plain ", "unique {tag}")) {
      Collection collection = database.collection(target.split(" ", 2)[0]);
      String name = collection.name();
      String tag = target.substring(name.length() + 1);
      long before = collection.count();
      WriteBatch batch = new WriteBatch();
      for (int i = 0; i < DOCUMENTS; i++) {
        batch.insert(name, tag + i, ("{\"n\":" + i + "}").getBytes(UTF_8));
      }
      database.write(batch.delete(name, tag + 0).set(name, tag + 1, n, "-1".getBytes(UTF_8)));
      assertEquals(before + DOCUMENTS - 1, collection.count(), target);
      assertEquals("{\"n\":-1}", new String(collection.get(tag + 1), UTF_8), target);

      WriteBatch failing =
          new WriteBatch()
              .put(name, tag + 0, EMPTY)
              .insert(name, tag + 2, EMPTY)
              .delete(name, tag + 3);
      assertCode("document_exists", () -> database.write(failing));
      assertEquals(before + DOCUMENTS - 1, collection.count(), target);
      assertNull(collection.get(tag + 0), target);
    }
  }

  @Test
  void servesNothingAfterAFailedRestoreAndStartsOver(@TempDir Path directory) throws IOException {
    try (TestNode node = new TestNode(directory, 1);
        Cluster cluster = node.connect()) {
      Database database = cluster.database();
      failToFill(cluster, false, "partial");
      node.await("the node is not ready", () -> node.unready() != null);
      assertTrue(node.status().alerts().containsKey("restore"));
      assertCode("restore_unfinished", () -> database.collection("partial").get("a"));
      assertCode("restore_unfinished", () -> database.collection("other").put("a", EMPTY));
      assertCode("restore_unfinished", database::readView);

      assertCode(
          "restore_concurrent",
          () ->
              cluster.fill(
                  false,
                  _ -> {
                    failToFill(cluster, false, "rival");
                    return true;
                  }));
      cluster.fill(false, into -> into.collection("whole").put("a", EMPTY));
      assertEquals(List.of("whole"), database.collections());
      node.await("the node is ready", () -> node.unready() == null);

      // A failed merge never causes the documents from before it to be deleted.
      assertCode("shards_not_empty", () -> cluster.fill(false, _ -> true));
      failToFill(cluster, true, "merged");
      assertCode("shards_not_empty", () -> cluster.fill(false, _ -> true));
      failToFill(cluster, true, "merged");
      assertTrue(cluster.acceptPartial());
      assertEquals(List.of("merged", "whole"), database.collections());
      assertEquals(1, database.collection("whole").count());
    }
  }

  private static void failToFill(Cluster cluster, boolean merge, String collection) {
    assertThrows(
        IllegalStateException.class,
        () ->
            cluster.fill(
                merge,
                into -> {
                  into.collection(collection).put("a", EMPTY);
                  throw new IllegalStateException("the backup is damaged");
                }));
  }

  private static void assertCode(String code, Executable call) {
    assertEquals(code, assertThrows(ProblemException.class, call).problem().code());
  }

  private static String balance(int value) {
    return "{\"balance\":" + value + "}";
  }

  private static boolean setAll(DatabaseTransaction transaction, int value) {
    for (int i = 0; i < DOCUMENTS; i++) {
      transaction.put("accounts", "a" + i, balance(value).getBytes(UTF_8));
    }
    transaction.add("commits", 1);
    return true;
  }

  /// Reads all accounts from one snapshot of all shards.
  private static List<String> balances(Database database) {
    List<String> found = new ArrayList<>();
    try (ReadView view = database.readView();
        DocumentCursor all = view.scan("accounts", null)) {
      while (all.next()) {
        found.add(new String(all.read().json(), UTF_8));
      }
    }
    return found;
  }
}
