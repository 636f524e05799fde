package dev.pinfold.acceptance.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.mongodb.MongoException;
import com.mongodb.client.FindIterable;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.IndexOptions;
import com.mongodb.client.model.ReplaceOptions;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.shards.Cluster;
import java.net.DatagramSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Opens documents with unique, compound and text indexes, which release e2df7b64 did not maintain
/// during a rollback.
@Tag("documents")
class RolledBackDocumentsTest {
  private static final String LOG = "document-rollback";
  private static final Document COMPOUND = Document.parse("{email: 1, rank: -1}");

  @TempDir Path directory;

  private DatagramSocket ports;
  private Path data;

  private final int port = FixedPorts.FIRST;
  private final List<String> options =
      new ArrayList<>(
          List.of("--set=mongodb.enabled=true", "--set=mongodb.listen=127.0.0.1:" + (port + 99)));

  /// The value of `email` for each `_id`.
  private final Map<String, String> ledger = new TreeMap<>();

  private interface Session {
    void run(ServerProcess server, MongoCollection<Document> users) throws Exception;
  }

  @BeforeEach
  void claimPorts() throws Exception {
    ports = FixedPorts.claim();
  }

  @AfterEach
  void releasePorts() {
    ports.close();
  }

  private void unpack(String kind) throws Exception {
    Frozen frozen = Frozen.unpack("e2df7b64", "rollback-" + kind, directory);
    data = frozen.file("data");
    frozen
        .lines("emails.txt")
        .forEach(line -> ledger.put(line.split(" ", 2)[0], line.split(" ", 2)[1]));
  }

  /// That release added `twin` with the email of `a`, changed `b`, deleted `c`, and gave each
  /// document more index entries than one repair transaction writes.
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
    }
    unpack(sharded ? "shards" : "documents");
    serve((server, _) -> awaitAlert(server, true));
    serve(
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
    unpack("index");
    serve(
        (server, users) -> {
          awaitAlert(server, true);
          createUnique(users);
          awaitAlert(server, false);
          assertUnique(users);
        });
  }

  /// Runs a session and then kills the server.
  private void serve(Session session) throws Exception {
    String[] words = options.toArray(String[]::new);
    try (ServerProcess server = ServerProcess.start(LOG, data, words)) {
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
