package dev.pinfold.acceptance.feeds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.mongodb.MongoException;
import com.mongodb.client.MongoChangeStreamCursor;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.IndexOptions;
import com.mongodb.client.model.changestream.ChangeStreamDocument;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.base.ProblemException;
import dev.pinfold.shards.Cluster;
import dev.pinfold.shards.plan.Overview;
import dev.pinfold.systems.Ports;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A feed of documents to a real MongoDB, and change streams, on real servers that are killed.
@Tag("documents")
class DocumentChangesTest {
  private static final String FULL_COPY = "is starting a full copy";
  private static final String LAST = "last";

  @TempDir Path directory;

  private final Map<Integer, Integer> firstPorts = new HashMap<>();
  private final List<AutoCloseable> open = new ArrayList<>();
  private final List<ServerProcess> servers = new ArrayList<>();
  private SystemProcess mongod;
  private MongoDatabase sink;

  @BeforeEach
  void startSink() throws Exception {
    mongod = keep(Systems.mongo(false));
    sink = keep(MongoClients.create(mongod.url("mongodb", "").toString())).getDatabase("feeds");
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
  }

  private <T extends AutoCloseable> T keep(T resource) {
    open.add(resource);
    return resource;
  }

  private String address(int node, int offset) {
    return "127.0.0.1:" + (firstPorts.computeIfAbsent(node, _ -> Ports.range(100)) + offset);
  }

  private String nodes(int offset) {
    return IntStream.range(0, 3)
        .mapToObj(node -> "\"n" + node + "=" + address(node, offset) + '"')
        .collect(Collectors.joining(", ", "[", "]"));
  }

  private Path config(int node) {
    return directory.resolve("n" + node + ".yaml");
  }

  private ServerProcess serve(String log, String keys) throws Exception {
    int node = servers.size();
    Files.writeString(
        config(node),
        """
        mongodb: {enabled: true, listen: "%s"}
        feeds:
          orders: {to: mongodb, url: "%s", what: documents/shop.orders, heartbeat: 1s}
        %s
        """
            .formatted(address(node, 99), mongod.url("mongodb", "/feeds"), keys));
    servers.add(
        keep(
            ServerProcess.start(
                log + node, directory.resolve("n" + node), "--config", config(node).toString())));
    return servers.getLast();
  }

  private MongoClient driver(int... nodes) {
    return keep(
        MongoClients.create(
            IntStream.of(nodes)
                .mapToObj(node -> address(node, 99))
                .collect(
                    Collectors.joining(",", "mongodb://", "/?serverSelectionTimeoutMS=5000"))));
  }

  private static MongoCollection<Document> orders(MongoClient client) {
    return client.getDatabase("shop").getCollection("orders");
  }

  /// Waits until all servers are ready, creates the collection, and waits for the feed to copy it.
  private MongoClient createOrders() throws Exception {
    for (ServerProcess server : servers) {
      Await.until("it is ready", () -> server.admin().get("/health/ready").status() == 200);
    }
    MongoClient client = driver(IntStream.range(0, servers.size()).toArray());
    orders(client)
        .createIndex(
            new Document("expires", 1), new IndexOptions().expireAfter(0L, TimeUnit.SECONDS));
    orders(client).insertOne(new Document("_id", "first").append("n", 0));
    awaitSink(client);
    // The feed has saved its position once it has finished the copy.
    Await.until(
        "the feed follows",
        () -> status(servers.getFirst()).path("state").asText(),
        "following"::equals);
    return client;
  }

  private static JsonNode status(ServerProcess server) throws Exception {
    return server.admin().get("/v1/feeds/orders").json();
  }

  private static void command(ServerProcess server, String verb) throws Exception {
    PinfoldCommand.run("feed", verb, "orders", "--admin", server.admin().base().toString())
        .expect(0);
  }

  private void awaitSink(MongoClient client) throws Exception {
    Map<String, Object> wanted = new TreeMap<>();
    orders(client).find().forEach(order -> wanted.put(order.get("_id").toString(), order.get("n")));
    Await.until("the sink equals " + wanted, this::sunk, wanted::equals);
  }

  private Map<String, Object> sunk() {
    Map<String, Object> rows = new TreeMap<>();
    for (Document row : sink.getCollection("orders").find()) {
      Document order = row.get("document", Document.class);
      rows.put(order.get("$id").toString(), order.get("n"));
    }
    return rows;
  }

  private long fullCopies() throws Exception {
    long count = 0;
    for (ServerProcess server : servers) {
      count += server.log().lines().filter(line -> line.contains(FULL_COPY)).count();
    }
    return count;
  }

  /// Stops the writes, waits for their TTL deletions, and marks the end of the events.
  private static Map<String, List<String>> finish(NumberedWrites writes, MongoClient client)
      throws Exception {
    Map<String, List<String>> written = writes.stop();
    Await.until(
        "all brief documents have expired",
        () -> orders(client).countDocuments(Document.parse("{expires: {$exists: true}}")) == 0);
    orders(client).insertOne(new Document("_id", LAST).append("n", 0));
    return written;
  }

  /// Reads the events up to the last document. Resumes on the next server after every few events
  /// and after each error.
  private static Map<String, List<String>> watch(List<MongoClient> clients, BsonDocument start) {
    Map<String, List<String>> events = new TreeMap<>();
    BsonDocument token = start;
    for (int turn = 0; ; turn++) {
      try (MongoChangeStreamCursor<ChangeStreamDocument<Document>> cursor =
          orders(clients.get(turn % clients.size())).watch().resumeAfter(token).cursor()) {
        for (int i = 0; i < 37; i++) {
          ChangeStreamDocument<Document> event = cursor.next();
          String id = Document.parse(event.getDocumentKey().toJson()).get("_id").toString();
          if (id.equals(LAST)) {
            return events;
          }
          events.computeIfAbsent(id, _ -> new ArrayList<>()).add(describe(event));
          token = event.getResumeToken();
        }
      } catch (MongoException e) {
        if (e.getCode() > 6) { // Lower codes mean that a server or a shard is unreachable.
          throw e;
        }
      }
    }
  }

  private static String describe(ChangeStreamDocument<Document> event) {
    return switch (event.getOperationTypeString()) {
      case "insert" -> "insert " + event.getFullDocument().get("n");
      case "update" ->
          "update " + event.getUpdateDescription().getUpdatedFields().getInt32("n").getValue();
      default -> event.getOperationTypeString();
    };
  }

  private static BsonDocument now(MongoClient client) {
    try (MongoChangeStreamCursor<?> cursor = orders(client).watch().cursor()) {
      assertNull(cursor.tryNext());
      return cursor.getResumeToken();
    }
  }

  private static void assertRejected(int code, MongoClient client, String token) {
    BsonDocument resume = new BsonDocument("_data", new BsonString(token));
    assertEquals(
        code,
        assertThrows(
                MongoException.class, () -> orders(client).watch().resumeAfter(resume).cursor())
            .getCode());
  }

  @Test
  void aSingleServerRunsAFeedAndSharesItWithTheOfflineCommand() throws Exception {
    ServerProcess server = serve("changes-single", "");
    MongoClient client = createOrders();
    long copies = fullCopies();
    NumberedWrites writes = new NumberedWrites(client, orders(client));
    writes.awaitMore();
    server.kill();
    server.restart();
    writes.awaitMore();
    finish(writes, client);
    awaitSink(client);
    assertEquals(copies, fullCopies());
    command(server, "check");
    command(server, "rebuild");
    awaitSink(client);

    sink.runCommand(Document.parse("{collMod: 'orders', validator: {'document.n': {$ne: -1}}}"));
    orders(client).insertOne(new Document("_id", "poison").append("n", -1));
    Await.until("a row is rejected", () -> status(server).path("refused").asInt() == 1);
    assertTrue(server.admin().get("/v1/feeds/orders/refused").body().contains("poison"));
    assertTrue(server.admin().get("/v1/alerts").body().contains("the sink rejected 1 rows"));
    assertTrue(
        server
            .admin()
            .get("/metrics")
            .body()
            .contains("pinfold_feed_refused_rows{feed=\"orders\"} 1"));

    command(server, "pause");
    Await.until("it is paused", () -> status(server).path("state").asText(), "paused"::equals);
    orders(client).deleteOne(new Document("_id", "poison"));
    orders(client).deleteOne(new Document("_id", LAST));
    command(server, "resume");
    Await.until("no row is rejected", () -> status(server).path("refused").asInt() == 0);
    awaitSink(client);

    copies = fullCopies();
    assertEquals(0, server.stop());
    String database = directory.resolve("n0/documents").toString();
    PinfoldCommand.run("db", "feed", config(0).toString(), "--db", database).expect(0);
    server.restart();
    orders(client).insertOne(new Document("_id", LAST).append("n", 1));
    awaitSink(client);
    assertEquals(copies, fullCopies());
  }

  @Test
  void streamsAndFeedsSurviveASplitAMergeAndKilledLeaders() throws Exception {
    for (int node = 0; node < 3; node++) {
      serve(
          "changes-shards",
          "store: embedded\nshards: {name: n%s, nodes: %s, initial: 2, balance: false, election-timeout: 2s}"
              .formatted(node, nodes(0)));
    }
    MongoClient client = createOrders();
    Cluster cluster = connect();
    List<MongoClient> each = List.of(driver(0), driver(1), driver(2));
    long copies = fullCopies();
    int runner = 0;
    while (!servers.get(runner).log().contains(FULL_COPY)) {
      runner++;
    }
    BsonDocument start = now(each.getFirst());
    FutureTask<Map<String, List<String>>> live = new FutureTask<>(() -> watch(each, start));
    Thread.ofPlatform().daemon().start(live);

    NumberedWrites writes = new NumberedWrites(client, orders(client));
    writes.awaitMore();
    cluster.split(1, null);
    awaitShards(cluster, 3);
    writes.awaitMore();
    cluster.merge(2, 3);
    ServerProcess leader = servers.get(leaderOf(cluster, 2));
    leader.kill();
    writes.awaitMore();
    leader.restart();
    awaitShards(cluster, 2);
    writes.awaitMore();
    // If the first kill has moved the feed already, this one only changes more leaders.
    servers.get(runner).kill();
    writes.awaitMore();
    Map<String, List<String>> written = finish(writes, client);

    assertEquals(written, live.get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS));
    MongoClient survivor = each.get((runner + 1) % 3);
    assertEquals(written, watch(List.of(survivor), start));
    awaitSink(client);
    assertEquals(copies, fullCopies());
    command(servers.get((runner + 1) % 3), "check");
    command(servers.get((runner + 2) % 3), "rebuild");
    awaitSink(client);
  }

  @Test
  void aStreamOnShardsRejectsUnusableTokensAndStartsAtATime() throws Exception {
    serve(
        "changes-one-node",
        "shards: {nodes: [\"n0=%s\"], copies: 1, initial: 3, balance: false}"
            .formatted(address(0, 0)));
    MongoClient client = createOrders();
    BsonDocument start = now(client);
    NumberedWrites writes = new NumberedWrites(client, orders(client));
    writes.awaitMore();
    assertEquals(finish(writes, client), watch(List.of(client), start));
    awaitSink(client);
    command(servers.getFirst(), "check");

    // The first token has a single server's position, and the second a commit that shard 1 lacks.
    String token = start.getString("_data").getValue();
    assertRejected(280, client, token.substring(0, 16) + "0".repeat(24));
    assertRejected(286, client, token.substring(0, 36) + "00000000ffffffff" + token.substring(52));
    assertStartsAtATimeAndEndsWithADrop(client);
  }

  private static void assertStartsAtATimeAndEndsWithADrop(MongoClient client) throws Exception {
    long second = Instant.now().getEpochSecond() + 1;
    Await.until("a second has passed", () -> Instant.now().getEpochSecond() >= second);
    orders(client)
        .insertMany(IntStream.range(1_000, 1_050).mapToObj(i -> new Document("_id", i)).toList());
    orders(client).drop();
    List<String> events = new ArrayList<>();
    orders(client)
        .watch()
        .startAtOperationTime(new BsonTimestamp((int) second, 0))
        .forEach(event -> events.add(event.getOperationTypeString()));
    assertEquals("insert ".repeat(50) + "drop invalidate", String.join(" ", events));
  }

  @Test
  void theNewLeaderOfAReplicatedClusterContinuesTheFeed() throws Exception {
    for (int node = 0; node < 3; node++) {
      serve(
          "changes-member",
          "store: replicated\nreplicated: {name: n%s, members: %s, election-timeout: 2s}"
              .formatted(node, nodes(0)));
    }
    MongoClient client = createOrders();
    long copies = fullCopies();
    NumberedWrites writes = new NumberedWrites(client, orders(client));
    writes.awaitMore();
    String leader = servers.getFirst().admin().get("/v1/cluster").json().path("leader").asText();
    servers.get(Integer.parseInt(leader.substring(1))).kill();
    writes.awaitMore();
    finish(writes, client);
    awaitSink(client);
    assertEquals(copies, fullCopies());
  }

  /// Connects as an administrator. On a busy machine the first attempt can time out.
  private Cluster connect() throws Exception {
    for (int attempt = 1; ; attempt++) {
      try {
        return keep(Cluster.connect(List.of(address(0, 0), address(1, 0), address(2, 0)), null));
      } catch (ProblemException e) {
        if (attempt == 10) {
          throw e;
        }
      }
    }
  }

  private static int leaderOf(Cluster cluster, int shard) throws Exception {
    String name =
        Await.until(
            "the shard has a leader",
            () -> String.valueOf(cluster.overview(shard, 1).shards().getFirst().leader()),
            found -> !found.equals("null"));
    return Integer.parseInt(name.substring(1));
  }

  private static void awaitShards(Cluster cluster, int count) throws Exception {
    Await.until(
        "there are " + count + " idle shards",
        () -> {
          Thread.sleep(200);
          return cluster.overview(0, Integer.MAX_VALUE);
        },
        (Overview now) -> now.allShards() == count && now.underWay() == 0);
  }
}
