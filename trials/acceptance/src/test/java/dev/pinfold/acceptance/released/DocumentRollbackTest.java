package dev.pinfold.acceptance.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.mongodb.MongoException;
import com.mongodb.client.FindIterable;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.IndexOptions;
import com.mongodb.client.model.ReplaceOptions;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.ReleasedBuild;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.shards.Cluster;
import dev.pinfold.systems.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bson.Document;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Rolls documents with unique, compound and text indexes back to the releases that serve them.
@Tag("backups")
class DocumentRollbackTest {
  private static final String LOG = "document-rollback";
  private static final Document COMPOUND = Document.parse("{email: 1, rank: -1}");

  @TempDir Path data;

  private final int port = Ports.range(100);
  private final List<String> options =
      new ArrayList<>(
          List.of("--set=mongodb.enabled=true", "--set=mongodb.listen=127.0.0.1:" + (port + 99)));

  /// The acknowledged value of `email` for each `_id`.
  private final Map<String, String> ledger = new TreeMap<>();

  private interface Session {
    void run(ServerProcess server, MongoCollection<Document> users) throws Exception;
  }

  @Test
  void rollback_firstComputedIndexWasAdded_isRefused() throws Exception {
    serve(
        ReleasedBuild.R_E2DF7B64,
        (_, users) -> {
          createUnique(users);
          put(users, "a", "ann");
        });
    serve(null, (_, users) -> put(users, "b", "bob"));
    serve(
        ReleasedBuild.R_E2DF7B64,
        (_, users) -> {
          put(users, "c", "cat");
          assertUnique(users);
        });
    serve(
        null,
        (_, users) -> {
          createUnique(users);
          assertUnique(users);
        });
    AssertionError rejected =
        assertThrows(AssertionError.class, () -> serve(ReleasedBuild.R_E2DF7B64, (_, _) -> {}));
    assertTrue(rejected.getMessage().contains("format_newer"), rejected::getMessage);
    PinfoldCommand.run("db", "check", "--db=" + data.resolve("documents")).orFail();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void upgrade_indexesWereNotMaintained_repairsThemAndReportsDuplicates(boolean sharded)
      throws Exception {
    if (sharded) {
      options.addAll(
          List.of(
              "--set=shards.nodes=n=127.0.0.1:" + port,
              "--set=shards.copies=1",
              "--set=shards.initial=2",
              "--set=shards.balance=false"));
      // This release can run only the replicas that it has created.
      serve(ReleasedBuild.R_E2DF7B64, (_, users) -> put(users, "a", "ann"));
    }
    serve(
        ReleasedBuild.R_A89AA045,
        (_, users) -> {
          createUnique(users);
          users.createIndex(new Document("email", "text"));
          users.createIndex(Document.parse("{scores: 1, rank: -1}"));
          put(users, "a", "ann");
          put(users, "b", "bob");
          put(users, "c", "cat");
        });
    serve(null, (_, users) -> put(users, "d", "dan"));
    serve(
        ReleasedBuild.R_E2DF7B64,
        (_, users) -> {
          put(users, "twin", "ann");
          put(users, "b", "ben");
          delete(users, "c");
          // Each document then lacks more entries than one repair transaction writes, and has
          // several records.
          users.updateMany(
              new Document(),
              new Document(
                  "$set",
                  new Document("scores", IntStream.range(0, 150).boxed().toList())
                      .append("padding", "x".repeat(100_000))));
        });
    serve(ReleasedBuild.R_A89AA045, (_, users) -> put(users, "e", "eve"));
    serve(null, (server, _) -> awaitAlert(server, true));
    serve(
        null,
        (server, users) -> {
          awaitAlert(server, true);
          assertFalse(!sharded && server.log().contains("verifying index"), server.log());
          put(users, "twin", "tim");
          awaitAlert(server, false);
          if (sharded) {
            try (Cluster cluster = Cluster.connect(List.of("127.0.0.1:" + port), null)) {
              Await.until(
                  "all shards are repaired",
                  () -> cluster.database().check(false, _ -> {}).findings(),
                  List::isEmpty);
            }
          }
          put(users, "f", "bob");
          put(users, "g", "cat");
          assertUnique(users);
          ledger.forEach(
              (id, email) ->
                  assertEquals(
                      Map.of(id, email),
                      emails(users.find(new Document("$text", new Document("$search", email))))));
          assertEquals(ledger, emails(users.find().sort(COMPOUND)));
        });
    if (!sharded) {
      PinfoldCommand.run("db", "check", "--db=" + data.resolve("documents")).orFail();
    }
  }

  @Test
  void upgrade_uniquePartWasDropped_raisesTheAlertUntilItIsCreated() throws Exception {
    serve(
        ReleasedBuild.R_A89AA045,
        (_, users) -> {
          createUnique(users);
          put(users, "a", "ann");
        });
    serve(ReleasedBuild.R_E2DF7B64, (_, users) -> users.dropIndex("email_1_rank_-1$keys"));
    serve(
        null,
        (server, users) -> {
          awaitAlert(server, true);
          createUnique(users);
          awaitAlert(server, false);
          assertUnique(users);
        });
  }

  /// Runs a session on a release, or on this build if it is null, and then kills the server.
  private void serve(@Nullable ReleasedBuild release, Session session) throws Exception {
    String[] words = options.toArray(String[]::new);
    try (ServerProcess server =
        release == null
            ? ServerProcess.start(LOG, data, words)
            : ServerProcess.start(release, LOG, data, words)) {
      Await.until("it is ready", () -> server.admin().get("/health/ready").status() == 200);
      try (MongoClient client = MongoClients.create("mongodb://127.0.0.1:" + (port + 99))) {
        MongoCollection<Document> users = client.getDatabase("shop").getCollection("users");
        assertEquals(ledger, emails(users.find()));
        session.run(server, users);
      }
    }
  }

  private static void createUnique(MongoCollection<Document> users) {
    users.createIndex(COMPOUND, new IndexOptions().unique(true));
  }

  private static Document user(String email) {
    return new Document("email", email).append("rank", 1);
  }

  private void put(MongoCollection<Document> users, String id, String email) {
    users.replaceOne(new Document("_id", id), user(email), new ReplaceOptions().upsert(true));
    ledger.put(id, email);
  }

  private void delete(MongoCollection<Document> users, String id) {
    users.deleteOne(new Document("_id", id));
    ledger.remove(id);
  }

  private void assertUnique(MongoCollection<Document> users) {
    for (String email : ledger.values()) {
      assertEquals(
          11_000, assertThrows(MongoException.class, () -> users.insertOne(user(email))).getCode());
    }
  }

  private static Map<String, String> emails(FindIterable<Document> found) {
    return found.into(new ArrayList<>()).stream()
        .collect(Collectors.toMap(one -> one.getString("_id"), one -> one.getString("email")));
  }

  private static void awaitAlert(ServerProcess server, boolean firing) throws Exception {
    Await.until(
        "the alert is " + (firing ? "firing" : "resolved"),
        () -> server.admin().get("/v1/alerts").json().findValuesAsText("name"),
        names -> names.contains("unique_index_violated") == firing);
  }
}
