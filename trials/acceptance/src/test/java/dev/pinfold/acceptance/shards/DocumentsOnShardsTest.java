package dev.pinfold.acceptance.shards;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.mongodb.MongoException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.IndexOptions;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Ports;
import dev.pinfold.systems.Scale;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Documents outgrow one server: they are loaded into shards, used by a driver through all nodes,
/// spread over a further one, saved, and restored to another cluster.
@Tag("documents")
@Tag("soak")
class DocumentsOnShardsTest {
  private static final int ORDERS = 2_000;

  /// The time between payments, which leaves processor time for the nodes.
  private static final Duration PAUSE = Duration.ofMillis(Scale.of(300, 0));

  @TempDir Path directory;

  private final Map<Integer, Integer> firstPorts = new HashMap<>();
  private final List<AutoCloseable> open = new ArrayList<>();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
  }

  private int port(int node) {
    return firstPorts.computeIfAbsent(node, _ -> Ports.range(100));
  }

  private String node(int node) {
    return "n" + node + "=127.0.0.1:" + port(node);
  }

  private String mongo(int node) {
    return "127.0.0.1:" + (port(node) + 99);
  }

  private String config(int node) {
    return directory.resolve("n" + node + ".yaml").toString();
  }

  /// @param shards its keys below `shards`, if it has any
  private ServerProcess serve(int node, String shards) throws Exception {
    Files.writeString(
        Path.of(config(node)),
        "mongodb: {enabled: true, listen: \""
            + mongo(node)
            + "\"}\n"
            + (shards.isEmpty()
                ? ""
                : "store: embedded\nshards: {name: n"
                    + node
                    + ", tls: tls/n"
                    + node
                    + ", election-timeout: 2s, "
                    + shards
                    + "}\n"));
    ServerProcess server =
        ServerProcess.start(
            "shards-n" + node, directory.resolve("n" + node), "--config", config(node));
    open.add(server);
    return server;
  }

  private String nodes(int... all) {
    return IntStream.of(all)
        .mapToObj(node -> '"' + node(node) + '"')
        .collect(Collectors.joining(", ", "nodes: [", "]"));
  }

  private static void awaitReady(ServerProcess server) throws Exception {
    Await.until("it is ready", () -> server.admin().get("/health/ready").status() == 200);
  }

  private MongoClient driver(String credentials, int... nodes) {
    MongoClient client =
        MongoClients.create(
            "mongodb://"
                + credentials
                + IntStream.of(nodes).mapToObj(this::mongo).collect(Collectors.joining(",")));
    open.add(client);
    return client;
  }

  private static MongoCollection<Document> of(MongoClient client, String collection) {
    return client.getDatabase("shop").getCollection(collection);
  }

  private static String cluster(ServerProcess server, String... words) throws Exception {
    return PinfoldCommand.run(
            Stream.of(
                    Stream.of("cluster"),
                    Stream.of(words),
                    Stream.of("--server", server.admin().base().toString()))
                .flatMap(some -> some)
                .toArray(String[]::new))
        .orFail()
        .output();
  }

  private static void assertCode(int code, Executable work) {
    assertEquals(code, assertThrows(MongoException.class, work).getCode());
  }

  @BeforeEach
  void certify() throws Exception {
    PinfoldCommand.run(
            "cluster",
            "certify",
            "--to",
            directory.resolve("tls").toString(),
            IntStream.range(0, 5).mapToObj(this::node).collect(Collectors.joining(",")))
        .orFail();
  }

  @Test
  void documentsOutgrowOneServer() throws Exception {
    ServerProcess single = serve(5, "");
    fill(driver("", 5));
    assertEquals(0, single.stop());

    List<ServerProcess> servers = new ArrayList<>();
    for (int node = 0; node < 3; node++) {
      servers.add(serve(node, nodes(0, 1, 2) + ", initial: 3, pause: 0s"));
    }
    for (ServerProcess server : servers) {
      awaitReady(server);
    }
    PinfoldCommand.run(
            "cluster", "load", "--config", config(0), directory.resolve("n5/documents").toString())
        .orFail();
    MongoClient client = driver("", 0, 1, 2);
    assertShop(client);
    assertPlaced(client);

    // Money moves while the shards do, and a node is killed.
    AtomicBoolean ended = new AtomicBoolean();
    FutureTask<Integer> paid = new FutureTask<>(() -> pay(client, ended));
    Thread.ofPlatform().daemon().start(paid);
    assertTrue(cluster(servers.get(1), "split", "1").contains("split"));
    awaitReady(serve(3, nodes(0, 3)));
    Await.until(
        "it has joined",
        () -> servers.getFirst().admin().get("/v1/shards").json().path("nodes").size() == 4);
    assertTrue(cluster(servers.get(2), "plan").contains("to n3 (balance"));
    cluster(servers.get(2), "apply");
    String backup = directory.resolve("backup").toString();
    PinfoldCommand.run("cluster", "backup", "--config", config(1), "--to", backup, "--keep", "1")
        .orFail();
    servers.getFirst().kill();
    assertTrue(cluster(servers.get(1), "drain", "n0").contains("has no replicas"));
    ended.set(true);
    assertTrue(paid.get() > 0);
    assertEquals(paid.get(), of(client, "payments").find().into(new ArrayList<>()).size());
    assertShop(client);
    Await.until(
        "n0 is forgotten",
        () -> servers.get(1).admin().get("/v1/shards").json().path("alerts").isEmpty());
    assertEquals(5, cluster(servers.get(1), "shards").lines().count());
    assertEquals(3, cluster(servers.get(1), "shards", "--nodes").lines().count());
    assertTrue(servers.get(1).admin().get("/metrics").body().contains("pinfold_shards_shards 4"));

    // A user of one node is one of all.
    driver("", 1)
        .getDatabase("admin")
        .runCommand(
            Document.parse(
                "{createUser: 'ann', pwd: 'secret', roles: [{role: 'read', db: 'shop'}]}"));
    assertEquals(ORDERS, of(driver("ann:secret@", 2), "orders").countDocuments());
    assertCode(13, () -> of(driver("", 2), "orders").countDocuments());

    awaitReady(serve(4, nodes(4) + ", copies: 1"));
    PinfoldCommand.run("cluster", "restore", "--config", config(4), "--from", backup).orFail();
    assertShop(driver("", 4));
    assertTrue(
        PinfoldCommand.run("cluster", "restore", "--config", config(4), "--from", backup)
            .errors()
            .contains("--again"));
  }

  @Test
  void aFailedRestoreIsNotServedEvenAfterARestart() throws Exception {
    ServerProcess lost = serve(0, nodes(0) + ", copies: 1, initial: 1");
    awaitReady(lost);
    fill(driver("", 0));
    String backup = directory.resolve("backup").toString();
    // The pin store is irrelevant to this command.
    PinfoldCommand.run("cluster", "backup", "--config", config(0), "--store=cql", "--to", backup)
        .orFail();
    lost.kill();

    String shards = nodes(1) + ", copies: 1, initial: 1";
    ServerProcess server = serve(1, shards);
    awaitReady(server);
    Path part;
    try (Stream<Path> parts = Files.list(Path.of(backup, "documents"))) {
      part = parts.max(Comparator.naturalOrder()).orElseThrow();
    }
    Path aside = Files.move(part, directory.resolve("part"));
    String[] restore = {"cluster", "restore", "--config", config(1), "--from", backup};
    assertTrue(PinfoldCommand.run(restore).errors().contains("backup_damaged"));
    server.kill();
    ServerProcess restarted = serve(1, shards);
    Await.until(
        "it reports the unfinished restore",
        () -> restarted.admin().get("/health/ready").body().contains("has not finished"));
    MongoClient client = driver("", 1);
    assertThrows(MongoException.class, () -> of(client, "orders").countDocuments());

    Files.move(aside, part);
    PinfoldCommand.run(restore).orFail();
    awaitReady(restarted);
    assertShop(driver("", 1));
  }

  private static void fill(MongoClient client) {
    of(client, "gone").insertOne(new Document());
    of(client, "gone").drop();
    client
        .getDatabase("shop")
        .runCommand(Document.parse("{create: 'orders', validator: {n: {$gte: 0}}}"));
    of(client, "orders")
        .insertMany(
            IntStream.range(0, ORDERS)
                .mapToObj(
                    i ->
                        new Document("_id", i)
                            .append("n", i)
                            .append("kind", i % 4)
                            .append("note", i % 500 == 0 ? "green teas" : "cakes"))
                .toList());
    of(client, "orders").createIndex(Document.parse("{n: 1}"), new IndexOptions().unique(true));
    of(client, "orders").createIndex(Document.parse("{note: 'text'}"));
    client
        .getDatabase("shop")
        .createView("first", "orders", List.of(Document.parse("{$match: {n: {$lt: 10}}}")));
    of(client, "accounts")
        .insertMany(
            IntStream.range(0, 20)
                .mapToObj(i -> new Document("_id", i).append("sum", 100))
                .toList());
  }

  private static void assertShop(MongoClient client) {
    MongoCollection<Document> orders = of(client, "orders");
    assertEquals(
        IntStream.range(0, ORDERS).boxed().toList(),
        orders.find().map(order -> order.getInteger("_id")).into(new ArrayList<>()));
    assertEquals(
        List.of(1_997, 1_993),
        orders
            .find(Document.parse("{kind: 1}"))
            .sort(Document.parse("{n: -1}"))
            .limit(2)
            .map(order -> order.getInteger("n"))
            .into(new ArrayList<>()));
    assertCode(11_000, () -> orders.insertOne(new Document("n", 7)));
    assertCode(121, () -> orders.insertOne(new Document("n", -1)));
    assertCode(
        17_262, () -> orders.insertOne(Document.parse("{n: 1e9, language: 'none of them'}")));
    assertEquals(4, orders.countDocuments(Document.parse("{$text: {$search: 'tea'}}")));
    assertEquals(
        List.of(1.5, 1.5, 1.5, 1.5, 1.0),
        orders
            .find(Document.parse("{$text: {$search: 'cake green tea'}}"))
            .projection(Document.parse("{score: {$meta: 'textScore'}}"))
            .sort(Document.parse("{score: {$meta: 'textScore'}}"))
            .limit(5)
            .map(order -> order.getDouble("score"))
            .into(new ArrayList<>()));
    assertEquals(10, of(client, "first").countDocuments());
    assertCode(166, () -> of(client, "first").insertOne(new Document()));
    assertEquals(
        2_000,
        of(client, "accounts")
            .aggregate(List.of(Document.parse("{$group: {_id: 0, all: {$sum: '$sum'}}}")))
            .first()
            .getInteger("all"));
  }

  private static void assertPlaced(MongoClient client) {
    MongoCollection<Document> notes = of(client, "notes");
    notes.insertMany(
        IntStream.range(0, 300)
            .mapToObj(i -> new Document("_id", "{u" + i % 30 + "}" + i))
            .toList());
    assertEquals(
        10,
        notes
            .find(new Document("_id", Pattern.compile("^\\{u7\\}")))
            .into(new ArrayList<>())
            .size());
  }

  private static int pay(MongoClient client, AtomicBoolean ended) {
    Random random = new Random(1);
    int paid = 0;
    try (ClientSession session = client.startSession()) {
      for (; !ended.get(); paid++) {
        session.withTransaction(
            () -> {
              for (int more : new int[] {1, -1}) {
                of(client, "accounts")
                    .updateOne(
                        session,
                        new Document("_id", random.nextInt(20)),
                        new Document("$inc", new Document("sum", more)));
              }
              return of(client, "payments").insertOne(session, new Document());
            });
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
    return paid;
  }
}
