package dev.pinfold.acceptance.shards;

import static com.mongodb.client.model.Filters.eq;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.mongodb.MongoWriteException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.IndexOptions;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Backup;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.acceptance.released.Zips;
import dev.pinfold.base.Disk;
import dev.pinfold.node.config.MemberAddress;
import dev.pinfold.systems.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/// Operates a cluster that stores both pins and documents, with the commands of the manual. Each
/// test starts with a cluster of the last release, and upgrades it one node at a time.
@Tag("shards")
class OneClusterTest {

  private static final int BATCH = 50;

  @TempDir Path directory;

  private final Map<Integer, Integer> firstPorts = new HashMap<>();
  private final Map<Integer, ServerProcess> running = new TreeMap<>();
  private final Set<Integer> released = new HashSet<>();
  private final Set<String> pins = new HashSet<>();
  private int documents;
  private String token = "";
  private String log = "";

  @BeforeEach
  void certify(TestInfo test) throws Exception {
    log = "one-cluster-" + test.getTestMethod().orElseThrow().getName();
    String tls = directory.resolve("tls").toString();
    PinfoldCommand.run("cluster", "certify", "--to", tls, members(0, 1, 2, 3)).orFail();
  }

  @AfterEach
  void kill() {
    running.values().forEach(ServerProcess::close);
  }

  @Test
  void rollingUpgrade_fromFormat4_marksTheStoreAfterTheLastOldMember() throws Exception {
    // The last release keeps the format of the store from which it bootstraps.
    Path frozen = Zips.unpack("e2df7b64-embedded.zip", directory.resolve("frozen"));
    Files.move(frozen.resolve("data/pins"), Files.createDirectories(data(0)).resolve("pins"));
    for (int node = 0; node < 3; node++) {
      serveReleased(node, replicated(node, 0, 1, 2));
    }
    awaitHealthy();
    token = running.get(0).newOwner("dave");
    stop(0);
    serve(0, replicated(0, 0, 1, 2));
    Await.until(
        "the status names the upgrade step",
        () -> cluster(0, "status"),
        ended -> ended.status() == 1 && ended.errors().contains("`store-format: 5`"));
    pin(0);
    assertEquals(4, status(0).path("format").asInt());
    for (int node = 1; node < 3; node++) {
      stop(node);
      serveReleased(node, replicated(node, 0, 1, 2) + "store-format: 5\n");
      awaitReady(node);
    }

    for (int node = 1; node < 3; node++) {
      Await.until("the status exits with 0", () -> cluster(0, "status").status() == 0);
      String upgraded = "n" + (node - 1);
      Await.until(upgraded + " leads", () -> cluster(0, "transfer", upgraded).status() == 0);
      pin(2);
      assertEquals(5, statistics().path("store_format").asInt());
      stop(node);
      serve(node, replicated(node, 0, 1, 2) + "store-format: 5\n");
      awaitReady(node);
    }
    Await.until(
        "the store is marked and converted",
        this::statistics,
        found ->
            found.path("store_format").asInt() == 6 && !found.path("store_converting").asBoolean());
    awaitHealthy();

    stop(2);
    serveReleased(2, replicated(2, 0, 1, 2));
    Await.until("the release rejects the format", () -> running.get(2).log().contains("format 6"));
    pin(0);
    stop(2);
    serve(2, replicated(2, 0, 1, 2));
    awaitHealthy();
    Await.until("n2 leads", () -> cluster(0, "transfer", "n2").status() == 0);
    pin(2);
    assertEquals(pins.size(), statistics().at("/requests/queued").asInt());
  }

  private JsonNode statistics() throws Exception {
    return running.get(0).admin().untilAnswered("GET", "/v1/statistics?owner=dave").json();
  }

  @Test
  void rollingUpgrade_ofEveryMember_keepsPinsAndUniqueIndexes() throws Exception {
    for (int node = 0; node < 3; node++) {
      serveReleased(node, member(node, 0, 1, 2));
    }
    awaitHealthy();
    token = running.get(0).newOwner("alice");
    writeAndCheck();

    upgradeEveryMember();

    JsonNode counts = running.get(0).admin().get("/v1/statistics?owner=alice").json();
    assertEquals(pins.size(), counts.at("/requests/queued").asInt(), counts::toString);
  }

  private void upgradeEveryMember() throws Exception {
    for (int node = 0; node < 3; node++) {
      stop(node);
      serve(node, member(node, 0, 1, 2));
      Http admin = running.get(node).admin();
      Await.until("the shards are ready", () -> admin.get("/health/ready?shards").status() == 200);
      pin(node);
      insert(node);
    }
    awaitHealthy();
    writeAndCheck();
  }

  @Test
  void aClusterOfPinsGainsDocumentsAndReplacesItsNodes() throws Exception {
    for (int node = 0; node < 3; node++) {
      serveReleased(node, replicated(node, 0, 1, 2));
    }
    awaitHealthy();
    token = running.get(0).newOwner("alice");
    for (int node = 0; node < 3; node++) {
      stop(node);
      serve(node, replicated(node, 0, 1, 2));
      awaitHealthy();
      pin((node + 1) % 3);
    }
    for (int node = 0; node < 3; node++) {
      stop(node);
      serve(node, member(node, 0, 1, 2));
      awaitReady(node);
      pin(node);
    }
    awaitHealthy();
    assertEquals(1, status(0).at("/documents/shards").asInt());
    assertTrue(cluster(1, "status").orFail().errors().contains("SHARDS"));
    writeAndCheck();

    cluster(1, "split", "1").orFail();
    awaitShards(2);
    cluster(2, "split", "1").orFail();
    awaitShards(3);
    assertEquals(1, listeningPorts(0));
    // A restart leaves the node without leaderships, until the cluster gives it one.
    stop(0);
    serve(0, member(0, 0, 1, 2));
    awaitHealthy();
    Await.until("each node leads one shard", () -> leaders().size() == 3);
    writeAndCheck();

    running.remove(2).kill();
    Disk.deleteTree(data(2));
    serve(2, member(2, 2));
    awaitHealthy();
    writeAndCheck();

    cluster(0, "add", members(3)).orFail();
    serve(3, member(3, 0, 1, 2, 3));
    Await.until(
        "the new node is a shard node", () -> status(0).at("/documents/replicas").has("n3"));
    Programs.Ended refused = cluster(0, "remove", "n1");
    assertTrue(refused.errors().contains("pinfold cluster drain n1"), refused::toString);
    assertTrue(cluster(0, "drain", "n1").orFail().output().contains("n1 was removed"));
    stop(1);
    awaitHealthy();
    assertEquals(List.of("n0", "n2", "n3"), status(3).path("members").findValuesAsText("name"));
    writeAndCheck();
  }

  @Test
  void shardNodesBecomeMembersAndOneOfThemRecoversTheCluster() throws Exception {
    for (int node = 0; node < 3; node++) {
      serveReleased(node, shardNode(node));
    }
    for (int node = 0; node < 3; node++) {
      awaitReady(node);
    }
    token = running.get(1).newOwner("alice");
    pin(1);
    insert(0);
    for (int node = 0; node < 3; node++) {
      stop(node);
      serve(node, shardNode(node));
      Await.until(
          "the shards are healthy",
          this::shards,
          all -> all.has("count") && all.required("alerts").isEmpty());
      insert(node);
      insert((node + 1) % 3);
      if (node == 1) {
        cluster(1, "split", "1").orFail();
        awaitShards(2);
      }
    }
    assertTrue(cluster(0, "status").errors().contains("REPLICAS"));
    cluster(0, "split", "2").orFail();
    awaitShards(3);
    assertEquals(1, listeningPorts(0));

    for (int node = 0; node < 3; node++) {
      stop(node);
      if (node != 1) {
        Disk.deleteTree(data(node).resolve("pins"));
      }
      serve(node, member(node, 0, 1, 2));
      insert(node);
      awaitHealthyDocuments(node);
    }
    awaitHealthy();
    assertEquals(3, status(0).at("/documents/shards").asInt());
    writeAndCheck();

    new Backup(running.get(0)).awaitDocuments();

    // The survivor's replicas are complete, because a majority needs them for these writes.
    running.remove(0).kill();
    pin(2);
    insert(2);
    running.remove(1).kill();
    running.remove(2).kill();
    Files.writeString(config(2), member(2, 2));
    assertNotEquals(0, recover().status(), "a recovery without --yes");
    recover("--yes").orFail();
    serve(2, member(2, 2));
    awaitHealthy();
    writeAndCheck();
    new Backup(running.get(2)).awaitDocuments();

    serve(0, member(0, 0, 1, 2));
    Await.until(
        "the old node is fenced",
        () -> status(0).at("/documents/alerts/leader").asText(),
        alert -> alert.contains("was recovered from this one"));
    stop(0);

    cluster(2, "add", members(3)).orFail();
    serve(3, member(3, 2, 3));
    Await.until(
        "all shards are replicated", () -> status(2).at("/documents/replicas/n3").asInt() == 4);
    awaitHealthy();
    writeAndCheck();
  }

  // ---- configuration

  private int port(int node) {
    return firstPorts.computeIfAbsent(node, _ -> Ports.range(100));
  }

  private String members(int... nodes) {
    return IntStream.of(nodes)
        .mapToObj(node -> "n" + node + "=127.0.0.1:" + port(node))
        .collect(Collectors.joining(","));
  }

  /// The upgrade notes require `reallocate-after`, whose default differs between the releases.
  private String replicated(int node, int... listed) {
    return """
        data: n%1$d
        store: replicated
        reallocate-after: 0s
        replicated: {name: n%1$d, tls: tls/n%1$d, election-timeout: 2s, members: [%2$s]}
        """
        .formatted(node, members(listed));
  }

  private String member(int node, int... listed) {
    return replicated(node, listed)
        + mongodb(node)
        + "shards: {election-timeout: 2s}\nbackup: {to: backup, lease: 10s}\n";
  }

  /// Returns the configuration of a shard node whose pin store is its own.
  private String shardNode(int node) {
    return """
        data: n%1$d
        store: embedded
        shards: {name: n%1$d, tls: tls/n%1$d, election-timeout: 2s, initial: 1, nodes: [%2$s]}
        """
            .formatted(node, members(0, 1, 2))
        + mongodb(node);
  }

  private String mongodb(int node) {
    return "mongodb: {enabled: true, listen: \"127.0.0.1:" + (port(node) + 99) + "\"}\n";
  }

  private Path config(int node) {
    return directory.resolve("n" + node + ".yaml");
  }

  private Path data(int node) {
    return directory.resolve("n" + node);
  }

  // ---- operations

  private void serve(int node, String yaml) throws Exception {
    released.remove(node);
    Files.writeString(config(node), yaml);
    running.put(
        node,
        ServerProcess.start(log + "-n" + node, data(node), "--config", config(node).toString()));
  }

  private void serveReleased(int node, String yaml) throws Exception {
    released.add(node);
    Files.writeString(config(node), yaml);
    running.put(
        node,
        ServerProcess.startReleased(
            log + "-released-n" + node, data(node), "--config", config(node).toString()));
  }

  /// Counts the open ports in the range that starts at a node's port.
  private long listeningPorts(int node) {
    return IntStream.rangeClosed(port(node), port(node) + 64)
        .filter(port -> MemberAddress.of("n=127.0.0.1:" + port).answers())
        .count();
  }

  private void stop(int node) throws Exception {
    assertEquals(0, running.remove(node).stop());
  }

  private Programs.Ended cluster(int node, String... words) throws Exception {
    String server = running.get(node).admin().base().toString();
    return PinfoldCommand.run(
        Stream.of(List.of("cluster"), List.of(words), List.of("--server", server))
            .flatMap(List::stream)
            .toArray(String[]::new));
  }

  private Programs.Ended recover(String... options) throws Exception {
    List<String> words =
        new ArrayList<>(List.of("cluster", "recover", "--config", config(2).toString()));
    words.addAll(List.of(options));
    return PinfoldCommand.run(words.toArray(String[]::new));
  }

  private JsonNode status(int node) throws Exception {
    Thread.sleep(200);
    return running.get(node).admin().get("/v1/cluster").expect(200).json();
  }

  private JsonNode shards() throws Exception {
    Thread.sleep(200);
    return running.get(0).admin().get("/v1/shards?from=1").json();
  }

  private Set<String> leaders() throws Exception {
    return Set.copyOf(shards().path("shards").findValuesAsText("leader"));
  }

  private void awaitShards(int count) throws Exception {
    Await.until(
        "there are " + count + " idle shards",
        this::shards,
        all -> all.path("count").asInt() == count && all.path("under_way").asInt() == 0);
  }

  private void awaitReady(int node) throws Exception {
    Await.until(
        "n" + node + " is ready",
        () -> running.get(node).admin().get("/health/ready").status() == 200);
  }

  /// Waits as the manual requires between the restarts of a conversion.
  private void awaitHealthyDocuments(int node) throws Exception {
    Await.until(
        "n" + node + " reports no alert for documents",
        () -> status(node).at("/documents/alerts"),
        alerts -> alerts.isObject() && alerts.isEmpty());
  }

  private void awaitHealthy() throws Exception {
    for (int node : running.keySet()) {
      // The last release raises this alert during a rolling upgrade.
      boolean isOld = released.contains(node);
      Await.until(
          "n" + node + " reports no alert",
          () -> status(node),
          status ->
              status.required("alerts").size()
                      == (isOld && status.at("/alerts").has("versions") ? 1 : 0)
                  && status.at("/documents/alerts").isEmpty());
    }
  }

  // ---- clients

  private MongoClient driver(int node, String credentials, String options) {
    return MongoClients.create(
        "mongodb://"
            + credentials
            + "127.0.0.1:"
            + (port(node) + 99)
            + "/?serverSelectionTimeoutMS=180000"
            + options);
  }

  private static MongoCollection<Document> orders(MongoClient client) {
    return client.getDatabase("shop").getCollection("orders");
  }

  private void pin(int node) throws Exception {
    String cid = Cids.of("one cluster " + pins.size());
    Http api = running.get(node).pinning(token).with("Idempotency-Key", cid);
    Await.until(
        "the pin is accepted",
        () -> api.post("/pins", "{\"cid\":\"" + cid + "\"}"),
        answer -> answer.status() == 202);
    pins.add(cid);
  }

  private void insert(int node) {
    try (MongoClient client = driver(node, "", "")) {
      orders(client).createIndex(new Document("number", 1), new IndexOptions().unique(true));
      orders(client)
          .insertMany(
              IntStream.range(documents, documents + BATCH)
                  .mapToObj(number -> new Document("_id", "o" + number).append("number", number))
                  .toList());
      documents += BATCH;
    }
  }

  /// Writes through every node, and then reads everything through every node.
  private void writeAndCheck() throws Exception {
    for (int node : running.keySet()) {
      pin(node);
      insert(node);
    }
    for (int node : running.keySet()) {
      try (MongoClient client = driver(node, "", "")) {
        assertEquals(
            IntStream.range(0, documents).boxed().toList(),
            orders(client)
                .find()
                .sort(new Document("number", 1))
                .map(order -> order.getInteger("number"))
                .into(new ArrayList<>()));
        assertEquals("o7", orders(client).find(eq("number", 7)).first().getString("_id"));
        assertThrows(
            MongoWriteException.class, () -> orders(client).insertOne(new Document("number", 7)));
      }
      try (MongoClient owner =
          driver(node, "alice:" + token + "@", "&authMechanism=PLAIN&authSource=$external")) {
        assertEquals(
            pins,
            owner
                .getDatabase("pinfold")
                .getCollection("pins")
                .find()
                .map(request -> request.getString("cid"))
                .into(new HashSet<>()));
      }
    }
  }
}
