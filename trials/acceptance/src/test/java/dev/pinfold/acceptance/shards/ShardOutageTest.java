package dev.pinfold.acceptance.shards;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.MongoException;
import com.mongodb.MongoSecurityException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoChangeStreamCursor;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.IndexOptions;
import com.mongodb.client.model.Updates;
import com.mongodb.client.model.changestream.ChangeStreamDocument;
import com.mongodb.event.CommandListener;
import com.mongodb.event.CommandStartedEvent;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.ShardIsolation;
import dev.pinfold.documents.query.Query;
import dev.pinfold.mongo.MongoServer;
import dev.pinfold.mongo.access.Account;
import dev.pinfold.mongo.store.Records;
import dev.pinfold.shards.Cluster;
import dev.pinfold.shards.map.Route;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.router.Router;
import dev.pinfold.shards.router.ShardedDatabase;
import dev.pinfold.shards.wire.Conversation;
import dev.pinfold.shards.wire.Operation;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.bson.BsonDateTime;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.Document;
import org.bson.conversions.Bson;
import org.bson.json.JsonMode;
import org.bson.json.JsonWriterSettings;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Requests within a hash tag need only its shard and the directory, and keep their guarantees.
/// The shard that stops has the version of MongoDB's catalog. The tests share one cluster.
@Tag("documents")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ShardOutageTest {
  private static final String TOKEN = "token";
  private static final int HOST_UNREACHABLE = 6;
  private static final int ALREADY_PROCESSED = 217;
  private static final int NO_SUCH_TRANSACTION = 251;
  private static final String EARLIER_SESSION = "0".repeat(32) + TOKEN;

  private final List<AutoCloseable> open = new ArrayList<>();

  /// The last command of each name that [#client] has sent.
  private final Map<String, BsonDocument> sent = new ConcurrentHashMap<>();

  private LocalShards shards;
  private int up;
  private int down;
  private Iterator<String> tags;
  private Database database;
  private MongoServer server;
  private MongoClient client;
  private MongoCollection<Document> items;

  @BeforeAll
  void start(@TempDir Path directory) {
    shards = keep(new LocalShards(directory));
    down = shards.isOn(1, "catalog") ? 1 : 2;
    up = 3 - down;
    tags = shards.tagsOn(up).iterator();
    database = shards.shardNode(0).cluster().database();
    new Records(database, "sessions").put(EARLIER_SESSION, new BsonDocument("n", new BsonInt64(5)));
    server = serve(database);
    client = driver(server, "t:" + TOKEN, "authMechanism=PLAIN");
    items = items(client);
    MongoDatabase shop = client.getDatabase("shop");
    shop.runCommand(Document.parse("{create: 'items', validator: {n: {$not: {$lt: 0}}}}"));
    items.createIndex(Document.parse("{email: 1}"), new IndexOptions().unique(true).sparse(true));
    items.createIndex(Document.parse("{note: 'text'}"));
    items.createIndex(
        Document.parse("{until: 1}"), new IndexOptions().expireAfter(0L, TimeUnit.SECONDS));
    shop.createView("large", "items", List.of(Document.parse("{$match: {n: {$gt: 1}}}")));
  }

  @AfterAll
  void close() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
  }

  private <T extends AutoCloseable> T keep(T resource) {
    open.add(resource);
    return resource;
  }

  private MongoServer serve(Database served) {
    return keep(
        MongoServer.start(
            served,
            new MongoServer.Options(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                null,
                null,
                (token, _) -> token.equals(TOKEN) ? Account.root(TOKEN) : null,
                Map.of(),
                Clock.systemUTC())));
  }

  /// Starts a server that has no cached state.
  private MongoServer freshServer() {
    return serve(keep(shards.connect()).database());
  }

  private MongoClient driver(MongoServer to, String credentials, String options) {
    String uri = to.uri().replace("//", "//" + credentials + "@") + "/?retryWrites=true&" + options;
    CommandListener listener =
        new CommandListener() {
          @Override
          public void commandStarted(CommandStartedEvent event) {
            String json =
                event
                    .getCommand()
                    .toJson(JsonWriterSettings.builder().outputMode(JsonMode.EXTENDED).build());
            sent.put(event.getCommandName(), BsonDocument.parse(json));
          }
        };
    return keep(
        MongoClients.create(
            MongoClientSettings.builder()
                .applyConnectionString(new ConnectionString(uri))
                .addCommandListener(listener)
                .build()));
  }

  private static MongoCollection<Document> items(MongoClient of) {
    return of.getDatabase("shop").getCollection("items");
  }

  private static Document item(String id, int n) {
    return new Document("_id", id).append("n", n);
  }

  private static Bson within(String tag) {
    return Filters.regex("_id", Pattern.compile("^" + Pattern.quote(tag)));
  }

  private int n(String id) {
    return items.find(Filters.eq(id)).first().getInteger("n");
  }

  private void increment(ClientSession session, String id) {
    items.updateOne(session, Filters.eq(id), Updates.inc("n", 1));
  }

  /// Returns the error code of a command, or 0.
  private static int code(MongoServer to, BsonDocument command) throws IOException {
    BsonDocument response = RawMongo.send(to, TOKEN, command);
    return response.containsKey("code") ? response.getInt32("code").getValue() : 0;
  }

  private static void assertWroteOne(MongoServer to, BsonDocument command) throws IOException {
    BsonDocument response = RawMongo.send(to, TOKEN, command);
    assertEquals(new BsonInt32(1), response.get("n"), response::toJson);
  }

  private static void assertCode(int code, Executable work) {
    assertEquals(code, assertThrows(MongoException.class, work).getCode());
  }

  private static void assertUnavailable(Executable work) {
    assertEquals("shard_unavailable", assertThrows(ProblemException.class, work).problem().code());
  }

  @Test
  @Order(1)
  void retry_withAReceiptOfAnEarlierRelease_isNotAppliedAgain() throws IOException {
    String id = tags.next() + "1";
    items.insertOne(item(id, 0));
    String update =
        """
        {update: 'items', updates: [{q: {_id: '%s'}, u: {$inc: {n: 1}}}], $db: 'shop',
         lsid: {id: UUID('00000000-0000-0000-0000-000000000000')}, txnNumber: NumberLong(%d)}
        """;
    ShardIsolation isolation = (ShardIsolation) database;
    // The server has run its background tasks at least once since the collection was created.
    LocalShards.await("the TTL index", () -> !database.collection("$receipts").indexes().isEmpty());
    assertFalse(isolation.isIsolationEnabled());
    assertEquals(ALREADY_PROCESSED, code(server, BsonDocument.parse(update.formatted(id, 5))));
    assertEquals(0, n(id));

    // An earlier release looks for the receipt of the next write in the session's record.
    assertEquals(0, code(server, BsonDocument.parse(update.formatted(id, 6))));
    assertEquals(
        6, new Records(database, "sessions").get(EARLIER_SESSION).getInt64("n").getValue());

    LocalShards.await("isolation", isolation::isIsolationEnabled);
    assertWroteOne(freshServer(), BsonDocument.parse(update.formatted(id, 6)));
    assertEquals(1, n(id));
  }

  @Test
  void transaction_thatLeavesItsTag_readsOneSnapshot() {
    for (boolean byQuery : List.of(false, true)) {
      String tag = tags.next();
      String near = tag + "1";
      String far = shards.tagsOn(down).findFirst().orElseThrow() + byQuery;
      items.insertMany(List.of(item(near, 0), item(far, 0)));
      AtomicInteger attempts = new AtomicInteger();
      try (ClientSession reader = client.startSession();
          ClientSession writer = client.startSession()) {
        List<Integer> seen =
            reader.withTransaction(
                () -> {
                  attempts.incrementAndGet();
                  Document first =
                      items.find(reader, byQuery ? within(tag) : Filters.eq(near)).first();
                  writer.withTransaction(
                      () -> {
                        increment(writer, near);
                        increment(writer, far);
                        return true;
                      });
                  Document second = items.find(reader, Filters.eq(far)).first();
                  return List.of(first.getInteger("n"), second.getInteger("n"));
                });
        assertEquals(List.of(1, 1), seen);
        assertEquals(2, attempts.get());
      }
    }
  }

  @Test
  void transaction_thatLeavesItsTagWithUnchangedReads_commitsInOneAttempt() {
    String tag = tags.next();
    items.insertMany(IntStream.range(0, 300).mapToObj(i -> item(tag + i, i)).toList());
    try (ClientSession session = client.startSession()) {
      session.startTransaction();
      Iterator<Document> cursor = items.find(session, within(tag)).batchSize(10).iterator();
      increment(session, tag + 0);
      items.insertOne(item(tags.next() + "unread", 0));
      items.insertOne(session, new Document("n", 7));
      assertTrue(items.countDocuments(session) > 300);
      List<Document> all = new ArrayList<>();
      cursor.forEachRemaining(all::add);
      assertEquals(300, all.size());
      session.commitTransaction();
    }
    assertEquals(1, n(tag + 0));
  }

  @Test
  void transaction_thatSwapsUniqueValues_commits() {
    String tag = tags.next();
    items.insertMany(
        List.of(item(tag + 1, 0).append("email", "x"), item(tag + 2, 0).append("email", "y")));
    try (ClientSession session = client.startSession()) {
      session.withTransaction(
          () -> {
            items.updateOne(session, Filters.eq(tag + 1), Updates.set("email", "y"));
            return items.updateOne(session, Filters.eq(tag + 2), Updates.set("email", "x"));
          });
    }
    assertEquals(tag + 2, items.find(Filters.eq("email", "x")).first().get("_id"));
  }

  @Test
  void commit_repeatedWithoutItsToken_isNeverReportedAsAborted() throws IOException {
    String id = tags.next() + "1";
    items.insertOne(item(id, 0));
    try (ClientSession session = client.startSession()) {
      session.withTransaction(() -> items.deleteOne(session, Filters.eq(id)));
      BsonDocument commit = sent.get("commitTransaction");
      assertNotNull(commit.remove("recoveryToken"));
      assertEquals(0, code(freshServer(), commit));

      session.startTransaction();
      items.insertOne(session, item(id, 1));
      commit.put("txnNumber", sent.get("insert").get("txnNumber"));
      assertEquals(HOST_UNREACHABLE, code(freshServer(), commit));
      session.commitTransaction();
    }
    assertEquals(1, n(id));
  }

  @Test
  void activeUsers_afterReadsAndWrites_countsDistinctTags() {
    int shard = shards.shardOn(up).id();
    ShardedDatabase sharded = (ShardedDatabase) database;
    Cluster cluster = shards.shardNode(0).cluster();
    LocalShards.await(
        "a report", () -> sharded.activeUsers(cluster.overview(0, 10)).containsKey(shard));
    long before = sharded.activeUsers(cluster.overview(0, 10)).get(shard);
    for (int i = 0; i < 10; i++) {
      String writer = tags.next();
      items.insertMany(List.of(item(writer + 1, 0), item(writer + 2, 0)));
      assertNull(items.find(Filters.eq(tags.next() + 1)).first());
      assertNull(items.find(within(tags.next())).first());
      assertNull(items.find(Filters.eq("untagged " + i)).first());
    }
    long after = sharded.activeUsers(cluster.overview(0, 10)).get(shard);
    assertEquals(30, (double) (after - before), 4);
    assertEquals(after, shards.shardNode(up).status().tally().activeUsers.byShard().get(shard));
  }

  @Nested
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
  class WhileAShardIsDown {
    private String unique;
    private String inDoubt;
    private BsonDocument resumeToken;

    @BeforeAll
    void stopShard() {
      // The receipt of the earlier release may still exist if only these tests run.
      new Records(database, "sessions").put(EARLIER_SESSION, null);
      LocalShards.await("isolation", ((ShardIsolation) database)::isIsolationEnabled);
      unique = tags.next() + "profile";
      items.insertOne(item(unique, 0).append("email", "ann@example.org"));
      try (MongoChangeStreamCursor<ChangeStreamDocument<Document>> stream =
          items.watch().cursor()) {
        items.insertOne(item(tags.next() + "first", 0));
        resumeToken = stream.next().getResumeToken();
      }
      MongoDatabase admin = client.getDatabase("admin");
      for (String user : List.of("ann", "bob")) {
        admin.runCommand(
            Document.parse("{createUser: '%s', pwd: 'secret', roles: ['root']}".formatted(user)));
      }
      admin.runCommand(Document.parse("{dropUser: 'bob'}"));
      inDoubt = tags.next();
      shards.stop(down);
      prepareWithoutDecision(inDoubt + "1");
    }

    /// Leaves a transaction prepared on the available shard, for the other shard to decide.
    private void prepareWithoutDecision(String id) {
      Shard shard = shards.shardOn(up);
      long catalog = shards.router(Duration.ofMinutes(1)).map().header().catalog();
      Operation put =
          new Operation.Put(
              database.collectionNumber("shop.items"), id, "{}".getBytes(UTF_8), false);
      try (Conversation link = shards.connections().open(shards.address(up))) {
        link.ask(
            new Request.Begin(
                // A later epoch is valid too, and the server may still create a TTL index.
                new Route(shard.id(), shard.slots(), catalog + 100),
                "in-doubt",
                1,
                "test",
                new Request.Step(false, new Request.Do(put, false))),
            Reply.Done.class);
        link.ask(new Request.Step(false, new Request.Admit()), Boolean.class);
        link.ask(
            new Request.Step(false, new Request.Prepare(shards.shardOn(down).id())), Boolean.class);
        link.abandon();
      }
    }

    private static Query prefix(String tag) {
      return Query.where("{\"_id\": {\"$prefix\": \"" + tag + "\"}}");
    }

    @Test
    void javaApi_withinATag_works() {
      String tag = tags.next();
      try (Cluster cluster = shards.connect()) {
        Database fresh = cluster.database();
        Collection notes = fresh.collection("notes");
        notes.put(tag + 1, "{\"a\": 1}".getBytes(UTF_8));
        fresh.transact(
            transaction -> {
              assertEquals(1, transaction.findForUpdate("notes", prefix(tag)).size());
              transaction.add("written", 1);
              return transaction.put("notes", tag + 2, transaction.get("notes", tag + 1));
            });
        assertEquals("{\"a\":1}", new String(notes.get(tag + 2), UTF_8));
        assertEquals(2, notes.find(prefix(tag)).documents().size());
        assertEquals(2, notes.deleteAll(prefix(tag).filter(), _ -> {}));
        assertNull(notes.get(tag + 1));
      }
    }

    @Test
    void driver_withinATagOnAFreshServer_readsAndWrites() {
      MongoClient ann = driver(freshServer(), "ann:secret", "authSource=admin");
      MongoCollection<Document> own = items(ann);
      String tag = tags.next();
      own.insertMany(
          List.of(
              item(tag + 1, 1).append("note", "green tea"), item(tag + 2, 2), item(tag + 3, 3)));
      own.updateOne(Filters.eq(tag + 1), Updates.inc("n", 10));
      own.replaceOne(Filters.eq(tag + 2), item(tag + 2, 20));
      own.updateMany(within(tag), Updates.set("seen", true));
      assertEquals(3, own.findOneAndDelete(Filters.and(within(tag), Filters.eq("n", 3))).get("n"));

      for (Bson filter :
          List.of(
              within(tag),
              Filters.regex("_id", "^\\" + tag),
              // PyMongo sends the option u with every compiled pattern.
              Filters.regex("_id", "^\\" + tag, "u"),
              new Document("_id", new Document("$regex", "^\\" + tag).append("$options", "s")),
              Filters.in("_id", tag + 1, tag + 2, tag + 3),
              Filters.and(Filters.gte("_id", tag), Filters.lt("_id", tag + "~")))) {
        assertEquals(
            List.of(20, 11),
            own.find(filter)
                .sort(Document.parse("{_id: -1}"))
                .map(each -> each.getInteger("n"))
                .into(new ArrayList<>()));
        assertEquals(2, own.countDocuments(filter));
      }
      assertEquals(
          List.of(true), own.distinct("seen", within(tag), Boolean.class).into(new ArrayList<>()));
      Bson score = Document.parse("{score: {$meta: 'textScore'}}");
      assertEquals(
          List.of(0.75),
          own.find(Filters.and(within(tag), Filters.text("teas")))
              .projection(score)
              .sort(score)
              .map(each -> each.getDouble("score"))
              .into(new ArrayList<>()));
      assertEquals(2, ann.getDatabase("shop").getCollection("large").countDocuments(within(tag)));
      assertCode(121, () -> own.insertOne(item(tag + 4, -1)));
    }

    @Test
    void authentication_ofADroppedUserOnAFreshServer_fails() {
      MongoClient bob = driver(freshServer(), "bob:secret", "authSource=admin");
      assertThrows(MongoSecurityException.class, () -> items(bob).find(Filters.eq(unique)).first());
    }

    @Test
    void withTransaction_inManySessions_commitsEachOnce() {
      String tag = unique.substring(0, unique.indexOf('}') + 1);
      // About half of the sessions have their own record on the stopped shard.
      List<ClientSession> sessions =
          IntStream.range(0, 12).mapToObj(_ -> client.startSession()).toList();
      for (ClientSession session : sessions) {
        session.withTransaction(
            () -> {
              long count = items.countDocuments(session, within(tag));
              increment(session, unique);
              return items.insertOne(session, item(tag + count, 0));
            });
        increment(session, unique);
      }
      sessions.forEach(ClientSession::close);
      assertEquals(24, n(unique));
      assertEquals(13, items.countDocuments(within(tag)));
    }

    @Test
    void retry_onAnotherServer_isNotAppliedAgain() throws IOException {
      String tag = tags.next();
      MongoServer other = freshServer();
      items.insertOne(item(tag + 1, 0));
      assertWroteOne(other, sent.get("insert"));
      // The retry finds no document, and must not report that nothing matched.
      items.updateOne(Filters.and(within(tag), Filters.eq("n", 0)), Updates.inc("n", 1));
      assertWroteOne(other, sent.get("update"));

      try (ClientSession session = client.startSession()) {
        session.startTransaction();
        increment(session, tag + 1);
        session.commitTransaction();
        BsonDocument commit = sent.get("commitTransaction");
        assertEquals(0, code(other, commit));

        // A retry that overtakes the commit aborts the transaction.
        session.startTransaction();
        increment(session, tag + 1);
        commit.put("txnNumber", sent.get("update").get("txnNumber"));
        commit.getDocument("recoveryToken").put("txnNumber", commit.get("txnNumber"));
        assertEquals(NO_SUCH_TRANSACTION, code(other, commit));
        assertCode(ALREADY_PROCESSED, session::commitTransaction);
      }
      assertEquals(2, n(tag + 1));
    }

    @Test
    void ttl_onTheAvailableShard_deletesDocuments() {
      String id = tags.next() + "1";
      items.insertOne(item(id, 0).append("until", new BsonDateTime(0)));
      LocalShards.await("expiry", () -> items.find(Filters.eq(id)).first() == null);
    }

    @Test
    void query_ofATagWithAnUndecidedWrite_fails() {
      assertEquals(0, items.countDocuments(within(tags.next())));
      Database quick = ((ShardIsolation) database).withShortTimeout();
      assertUnavailable(() -> quick.collection("shop.items").find(prefix(inDoubt)));
    }

    @Test
    void request_afterAWholeTimeoutWithoutALeader_doesNotWaitAgain() {
      int shard = shards.shardOn(down).id();
      Router router = shards.router(Duration.ofDays(1));
      Router brief = new Router(router.map(), shards.connections(), Duration.ofMillis(1));
      AtomicReference<ProblemException> last = new AtomicReference<>();
      LocalShards.await(
          "an outage",
          () -> {
            last.set(
                assertThrows(
                    ProblemException.class,
                    () -> brief.ask(shard, new Request.ListPrepared(shard), Reply.Prepared.class)));
            return last.get().problem().details().containsKey("outage");
          });
      assertUnavailable(
          () ->
              router.retry(
                  () -> {
                    throw last.get();
                  }));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void restartAndMerge_afterRejectedAndAcceptedWrites_keepOnlyTheAccepted() throws IOException {
      String tag = tags.next();
      assertCode(HOST_UNREACHABLE, () -> items.insertOne(item(tag + 1, 0).append("email", "new")));
      assertCode(
          HOST_UNREACHABLE,
          () -> client.getDatabase("admin").runCommand(Document.parse("{dropUser: 'ann'}")));
      MongoCollection<Document> own =
          items(driver(freshServer(), "ann:secret", "authSource=admin"));
      own.insertOne(item(tag + 2, 0));
      own.updateOne(Filters.eq(tag + 2), Updates.inc("n", 1));
      items.updateOne(Filters.eq(tag + 2), Updates.inc("n", 1));
      BsonDocument update = sent.get("update");

      shards.start(down);
      int shard = shards.shardOn(down).id();
      Router router = shards.router(Duration.ofDays(1));
      router.retry(() -> router.ask(shard, new Request.ListPrepared(shard), Reply.Prepared.class));
      assertEquals(0, items.countDocuments(within(inDoubt)));
      assertEquals(1, items.countDocuments(within(tag)));
      // Only a recorded event describes an update. One derived from the log is a replacement.
      Bson match = new Document("$match", new Document("documentKey._id", tag + 2));
      try (MongoChangeStreamCursor<ChangeStreamDocument<Document>> stream =
          items.watch(List.of(match)).resumeAfter(resumeToken).cursor()) {
        assertEquals("insert", stream.next().getOperationTypeString());
        assertEquals("update", stream.next().getOperationTypeString());
      }

      Cluster cluster = shards.shardNode(0).cluster();
      cluster.merge(shards.shardOn(up).id(), shard);
      LocalShards.await(
          "the merge", () -> shards.router(Duration.ofMinutes(1)).map().owners().size() == 1);
      assertWroteOne(freshServer(), update);
      assertEquals(2, n(tag + 2));
    }
  }
}
