package dev.pinfold.bench.served;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import de.bwaldvogel.mongo.MongoVersion;
import de.bwaldvogel.mongo.backend.memory.MemoryBackend;
import dev.pinfold.bench.InTurn;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.documents.Database;
import dev.pinfold.mongo.MongoServer;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.bson.Document;

/// Compares the MongoDB-compatible server with mongo-java-server, PostgreSQL and MongoDB, each
/// through its official driver. mongo-java-server persists nothing; the others sync each write
/// before they respond.
record DriversPart(Plan plan, PinSets sets, Report report) {
  private static final int CLIENTS = 64;
  private static final int DOCUMENTS = 10_000;
  private static final List<String> PEERS = List.of("mongo-java-server", "MongoDB", "PostgreSQL");
  private static final List<String> WORKS =
      List.of("finds by id", "inserts", "updates of one document");

  /// One request of a client.
  private interface Step {
    void run(int client) throws SQLException;
  }

  /// The oldest version that the driver speaks to.
  private record Accepted() implements MongoVersion {
    @Override
    public List<Integer> getVersionArray() {
      return List.of(4, 2, 0);
    }

    @Override
    public int getWireVersion() {
      return 8;
    }
  }

  private static Document fields(int count) {
    Document document = new Document();
    IntStream.range(0, count).forEach(field -> document.put("f" + field, field));
    return document;
  }

  void run() throws Exception {
    de.bwaldvogel.mongo.MongoServer inMemory =
        new de.bwaldvogel.mongo.MongoServer(new MemoryBackend().version(new Accepted()));
    inMemory.bind("127.0.0.1", 0);
    try (Database database = Database.open(sets.empty("documents"));
        MongoServer server =
            MongoServer.start(
                database,
                MongoServer.Options.at(
                    new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0)));
        SystemProcess mongo = Systems.mongo(false);
        SystemProcess postgres = Systems.postgres(false);
        // A single MongoDB has no writes that can be sent again.
        MongoClient ours = MongoClients.create(server.uri() + "/?retryWrites=false");
        MongoClient theirs = MongoClients.create(inMemory.getConnectionString());
        MongoClient real = MongoClients.create(mongo.url("mongodb", "/?journal=true").toString())) {
      compare(List.of(steps(ours), steps(theirs), steps(real), steps(postgres)));
    } finally {
      inMemory.shutdownNow();
    }
  }

  private void compare(List<List<Step>> servers) throws Exception {
    for (int work : IntStream.range(0, WORKS.size()).toArray()) {
      List<InTurn.Way> ways =
          servers.stream().<InTurn.Way>map(steps -> () -> rate(steps.get(work), CLIENTS)).toList();
      // One client leaves a core to the compiler.
      for (int round = 0; round < 4; round++) {
        rate(servers.get(0).get(work), 1);
        rate(servers.get(round == 3 ? 3 : 1).get(work), 1);
      }
      List<Double> rates = report.medians(3, ways);
      for (int peer = 1; peer < rates.size(); peer++) {
        report.figure(
            Plan.Part.DRIVERS,
            WORKS.get(work) + " / " + PEERS.get(peer - 1),
            0,
            rates.getFirst() / rates.get(peer),
            "times",
            work == 2 && peer == 3 ? Report.Goal.atLeast(20) : null,
            Report.print(rates.getFirst()) + "/s");
      }
    }
  }

  private static List<Step> steps(MongoClient client) {
    MongoCollection<Document> known = client.getDatabase("bench").getCollection("known");
    MongoCollection<Document> added = client.getDatabase("bench").getCollection("added");
    known.insertMany(
        IntStream.rangeClosed(0, DOCUMENTS)
            .mapToObj(id -> fields(id == 0 ? CLIENTS : 20).append("_id", id))
            .toList());
    return List.of(
        _ -> Objects.requireNonNull(known.find(new Document("_id", anyId())).first()),
        _ -> added.insertOne(fields(20)),
        number ->
            known.updateOne(
                new Document("_id", 0), new Document("$inc", new Document("f" + number, 1))));
  }

  /// The connections end with their server.
  private static List<Step> steps(SystemProcess postgres) throws SQLException {
    List<Connection> all = new ArrayList<>();
    while (all.size() < CLIENTS) {
      all.add(
          DriverManager.getConnection(
              "jdbc:" + postgres.url("postgresql", "/postgres"), "pinfold", Systems.SECRET));
    }
    String json = fields(20).toJson();
    execute(
        all.getFirst(),
        "CREATE TABLE known (id int PRIMARY KEY, body jsonb); CREATE TABLE added (id bigserial PRIMARY KEY, body jsonb); INSERT INTO known SELECT generate_series(1, "
            + DOCUMENTS
            + "), ?::jsonb",
        json);
    execute(all.getFirst(), "INSERT INTO known VALUES (0, ?::jsonb)", fields(CLIENTS).toJson());
    return List.of(
        client -> execute(all.get(client), "SELECT body FROM known WHERE id = ?", anyId()),
        client -> execute(all.get(client), "INSERT INTO added (body) VALUES (?::jsonb)", json),
        client ->
            execute(
                all.get(client),
                "UPDATE known SET body = jsonb_set(body, '{f"
                    + client
                    + "}', to_jsonb((body -> 'f"
                    + client
                    + "')::int + 1)) WHERE id = ?",
                0));
  }

  private static int anyId() {
    return 1 + ThreadLocalRandom.current().nextInt(DOCUMENTS);
  }

  private static void execute(Connection connection, String sql, Object parameter)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      statement.setObject(1, parameter);
      statement.execute();
    }
  }

  private double rate(Step step, int clients) throws Exception {
    long start = System.nanoTime();
    long end = start + plan.phase().toNanos() / 5;
    long done = 0;
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (Future<Long> each :
          threads.invokeAll(
              IntStream.range(0, clients)
                  .<Callable<Long>>mapToObj(
                      client ->
                          () -> {
                            long steps = 0;
                            for (; System.nanoTime() < end; steps++) {
                              step.run(client);
                            }
                            return steps;
                          })
                  .toList())) {
        done += each.get();
      }
    }
    return done * 1e9 / (System.nanoTime() - start);
  }
}
