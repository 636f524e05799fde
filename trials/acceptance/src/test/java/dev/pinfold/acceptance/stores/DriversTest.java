package dev.pinfold.acceptance.stores;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.mongodb.MongoException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.UpdateOptions;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Folders;
import dev.pinfold.acceptance.fixtures.NodeScript;
import dev.pinfold.acceptance.fixtures.NpmProject;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.base.tls.Authority;
import dev.pinfold.systems.Ports;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;

/// Runs MongoDB's drivers, shell and tools, and Parse Server, against `pinfold db serve`.
@Tag("drivers")
class DriversTest {
  private static final JsonMapper JSON = new JsonMapper();

  /// The commands that create the database for the dump tests.
  private static final String SHOP =
      """
      {create: 'items', validator: {$jsonSchema: {required: ['title'], properties: {title: {bsonType: 'string'}}}}, validationLevel: 'moderate', validationAction: 'error'}
      {insert: 'items', documents: [{_id: 1, title: 'green teas', shelf: 1, price: NumberDecimal('1.50'), sold: NumberLong(7)}, {_id: 'b', title: 'cakes', shelf: 1.0, $id: 'x', until: ISODate('2999-01-01T00:00:00Z')}]}
      {createIndexes: 'items', indexes: [{key: {shelf: 1, title: 'text', notes: 'text'}, name: 'words', weights: {title: 5}}, {key: {shelf: 1, price: -1}, name: 'mixed', partialFilterExpression: {sold: {$gt: 0}}}, {key: {until: 1}, name: 'ttl', expireAfterSeconds: 60}, {key: {sku: 1}, name: 'sku', unique: true, sparse: true}]}
      {create: 'names', collation: {locale: 'en', strength: 2}}
      {insert: 'names', documents: [{_id: ObjectId('65a000000000000000000001'), name: 'Häuser', data: BinData(0, 'AQI=')}]}
      {createIndexes: 'names', indexes: [{key: {name: 1}, name: 'name', unique: true}, {key: {name: 1}, name: 'swedish', collation: {locale: 'sv'}}, {key: {'$**': 'text'}, name: 'all', collation: {locale: 'simple'}, default_language: 'german'}]}
      {create: 'empty'}
      {create: 'teas', viewOn: 'items', pipeline: [{$match: {_id: 1}}]}
      {create: 'titles', viewOn: 'teas', pipeline: [{$project: {title: 1}}]}
      {create: 'houses', viewOn: 'names', pipeline: [{$match: {name: 'hauser'}}], collation: {locale: 'en', strength: 1}}
      """;

  @TempDir Path directory;
  private Process server;

  /// Starts `pinfold db serve`, and returns its address.
  private String serve(String... options) throws IOException {
    server =
        PinfoldCommand.of(
                Stream.concat(
                        Stream.of(
                            "db",
                            "serve",
                            "--json",
                            "--listen",
                            "127.0.0.1:0",
                            "--db",
                            directory.resolve("db").toString()),
                        Stream.of(options))
                    .toList())
            .redirectError(
                ProcessBuilder.Redirect.appendTo(
                    Folders.target("servers").resolve("documents.log").toFile()))
            .start();
    return JSON.readTree(server.inputReader().readLine()).path("mongodb").asText();
  }

  @AfterEach
  void kill() throws InterruptedException {
    if (server != null) {
      server.destroyForcibly().waitFor();
    }
  }

  private String file(String name, String content) throws IOException {
    return Files.writeString(directory.resolve(name), content).toString();
  }

  private String run(String... command) throws Exception {
    ProcessBuilder program =
        new ProcessBuilder(command).directory(NpmProject.ensure("drivers").directory().toFile());
    program.environment().put("HOME", directory.toString());
    return Programs.run(program).orFail().output();
  }

  @Test
  void applicationsAndTheShellWorkOverTlsWithAPassword() throws Exception {
    Authority authority = Authority.make(Instant.now());
    Authority.Pair shown = authority.vouch(List.of("127.0.0.1"), Instant.now());
    String uri =
        serve(
                    "--password-file",
                    file("password", "sesame\n"),
                    "--certificate-file",
                    file("certificate", shown.certificate()),
                    "--key-file",
                    file("key", shown.key()))
                .replace("//", "//root:sesame@")
            + "&tlsCAFile="
            + file("authority", authority.pair().certificate());
    new NodeScript(NpmProject.ensure("drivers"), "mongoose.js").run(uri);
    assertEquals("['items']\n", run("/usr/bin/python3", "pymongo_life.py", uri));
    Files.createDirectories(directory.resolve(".mongodb/mongosh"));
    file(
        ".mongodb/mongosh/config",
        "{\"enableTelemetry\": false, \"updateURL\": \"\", \"snippetIndexSourceURLs\": \"\"}");
    String shell =
        """
        use('shop'); db.createUser({user: 'ann', pwd: 'hers', roles: ['read']}); db.items.renameCollection('stock');
        print(db.getMongo().getDBNames().join(), db.stats().objects, db.stock.stats().count, db.stock.getIndexes().length, db.getUsers().users.length,
          db.stock.find({sku: 7}).explain('executionStats').queryPlanner.winningPlan.inputStage.indexName, db.serverStatus().process)
        """;
    assertEquals(
        "blog,shop 499 499 2 2 sku_1 pinfold\n",
        run("node_modules/.bin/mongosh", "--quiet", "--norc", uri, "--eval", shell));
  }

  @Test
  void parseServerRunsASession() throws Exception {
    new NodeScript(NpmProject.ensure("parse"), "session.js").run(serve() + "/parse", Ports.free());
  }

  @Test
  void dumpsAreRestoredInBothDirections() throws Exception {
    String uri = serve();
    try (SystemProcess mongo = Systems.mongo(false);
        MongoClient real = MongoClients.create(mongo.url("mongodb", "").toString());
        MongoClient ours = MongoClients.create(uri)) {
      String realUri = mongo.url("mongodb", "").toString();
      MongoDatabase original = real.getDatabase("shop");
      SHOP.lines().map(BsonDocument::parse).forEach(original::runCommand);
      Map<String, Object> expected = describe(original);

      copyShop(realUri, uri);
      assertEquals(expected, describe(ours.getDatabase("shop")));
      ours.getDatabase("shop").getCollection("names").insertOne(new Document("name", "later"));
      copyShop(realUri, uri, "--drop");
      assertEquals(expected, describe(ours.getDatabase("shop")));
      copyShop(uri, uri, "--drop");
      assertEquals(expected, describe(ours.getDatabase("shop")));

      original.drop();
      copyShop(uri, realUri);
      assertEquals(expected, describe(original));
    }
  }

  /// Dumps the database `shop` into a directory, and restores it.
  private void copyShop(String from, String to, String... restoreOptions) throws Exception {
    String dump = Files.createTempDirectory(directory, "dump").toString();
    run(Systems.mongoTool("mongodump"), "--uri", from, "--db", "shop", "--out", dump);
    run(
        Stream.concat(
                Stream.of(Systems.mongoTool("mongorestore"), "--uri", to, "--dir", dump),
                Stream.of(restoreOptions))
            .toArray(String[]::new));
  }

  /// Returns the options, indexes and documents of all collections, and the results of queries and
  /// writes that depend on them.
  private static Map<String, Object> describe(MongoDatabase shop) {
    Map<String, Object> all = new TreeMap<>();
    for (BsonDocument listed : shop.listCollections(BsonDocument.class)) {
      String name = listed.getString("name").getValue();
      if (name.equals("system.views")) {
        continue;
      }
      MongoCollection<BsonDocument> collection = shop.getCollection(name, BsonDocument.class);
      all.put(name + " options", listed.get("options"));
      all.put(name, collection.find().sort(new Document("_id", 1)).into(new ArrayList<>()));
      if (listed.getString("type").getValue().equals("collection")) {
        all.put(
            name + " indexes", collection.listIndexes(BsonDocument.class).into(new HashSet<>()));
      }
    }
    MongoCollection<Document> items = shop.getCollection("items");
    MongoCollection<Document> names = shop.getCollection("names");
    all.put(
        "scores",
        items
            .find(Document.parse("{shelf: 1, $text: {$search: 'tea'}}"))
            .projection(Document.parse("{score: {$meta: 'textScore'}}"))
            .into(new ArrayList<>()));
    assertEquals(1, names.countDocuments(Document.parse("{$text: {$search: 'haus'}}")));
    assertEquals(
        11_000,
        assertThrows(MongoException.class, () -> names.insertOne(new Document("name", "HÄUSER")))
            .getCode());
    assertEquals(
        121, assertThrows(MongoException.class, () -> items.insertOne(new Document())).getCode());
    return all;
  }

  @Test
  void mongostatShowsTheServer() throws Exception {
    String lines = run(Systems.mongoTool("mongostat"), "--uri", serve(), "--json", "--rowcount=1");
    JsonNode row = JSON.readTree(lines).elements().next();
    assertTrue(row.path("conn").asInt() > 0, lines);
    assertEquals("*0", row.path("insert").asText(), lines);
  }

  @Test
  @EnabledIfEnvironmentVariable(named = "PINFOLD_MONGODB_SPECIFICATIONS", matches = ".+")
  void nineOfTenPublicCasesPass() throws Exception {
    String said =
        run("node", "public-cases.js", serve(), System.getenv("PINFOLD_MONGODB_SPECIFICATIONS"));
    System.out.println(said);
    JsonNode counts = JSON.readTree(said.lines().toList().getLast());
    assertTrue(counts.path("passed").asInt() > 9 * counts.path("failed").asInt(), said);
  }

  @Test
  void nothingAcknowledgedIsLostByKills() throws Exception {
    AtomicIntegerArray acknowledged = new AtomicIntegerArray(8);
    for (int round = 0; round <= 5; round++) {
      try (MongoClient client =
              MongoClients.create(serve() + "/?w=majority&serverSelectionTimeoutMS=2000");
          ExecutorService threads = Executors.newCachedThreadPool()) {
        MongoDatabase bank = client.getDatabase("bank");
        bank.getCollection("rows").createIndex(new Document("note", "text"));
        List<Future<?>> writers = new ArrayList<>();
        for (int writer : IntStream.range(0, acknowledged.length()).toArray()) {
          int rows = (int) bank.getCollection("rows").countDocuments(new Document("by", writer));
          assertTrue(
              rows >= acknowledged.get(writer)
                  && counted(bank, "all", writer) >= acknowledged.get(writer));
          assertEquals(rows, counted(bank, writer, writer), "a transaction is torn");
          assertEquals(
              rows,
              bank.getCollection("rows")
                  .countDocuments(Document.parse("{$text: {$search: 'w" + writer + "'}}")),
              "the text index differs from the documents");
          writers.add(threads.submit(() -> write(client, writer, acknowledged)));
        }
        int goal = acknowledged.get(0) + 30;
        Await.until("they have written", () -> acknowledged.get(0) > goal);
        assertTrue(writers.stream().noneMatch(Future::isDone));
        kill();
      }
    }
  }

  private static int counted(MongoDatabase bank, Object id, int writer) {
    return Objects.requireNonNullElseGet(
            bank.getCollection("sums").find(new Document("_id", id)).first(), Document::new)
        .getInteger("w" + writer, 0);
  }

  /// Writes until the server is gone.
  private static void write(MongoClient client, int writer, AtomicIntegerArray acknowledged) {
    MongoDatabase bank = client.getDatabase("bank");
    Document count = new Document("$inc", new Document("w" + writer, 1));
    UpdateOptions upsert = new UpdateOptions().upsert(true);
    try (ClientSession session = client.startSession()) {
      while (true) {
        bank.getCollection("sums").updateOne(new Document("_id", "all"), count, upsert);
        session.startTransaction();
        bank.getCollection("rows")
            .insertOne(session, new Document("by", writer).append("note", "w" + writer));
        bank.getCollection("sums").updateOne(session, new Document("_id", writer), count, upsert);
        session.commitTransaction();
        acknowledged.incrementAndGet(writer);
      }
    }
  }
}
