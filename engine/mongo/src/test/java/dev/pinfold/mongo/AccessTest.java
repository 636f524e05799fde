package dev.pinfold.mongo;

import static dev.pinfold.mongo.Served.assertCode;
import static dev.pinfold.mongo.Served.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.mongodb.MongoSecurityException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.IndexOptions;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.mongo.values.CommandException;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Values;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AccessTest {
  @TempDir Path directory;

  private static MongoClient as(Served served, String credentials) {
    return MongoClients.create(served.server.uri().replace("//", "//" + credentials + "@"));
  }

  @Test
  void aUserHasHerDatabasesUntilSheIsDropped() {
    try (Served served = new Served(directory, Served.HERE.secured(null, "пароль"));
        MongoClient root = as(served, "root:" + URLEncoder.encode("пароль", UTF_8));
        MongoClient wrong = as(served, "root:guess");
        MongoClient alice = as(served, "alice:hers")) {
      assertCode(13, () -> served.collection("c").find().first());
      assertThrows(MongoSecurityException.class, () -> wrong.listDatabaseNames().first());
      root.getDatabase("shop")
          .runCommand(
              json(
                  "{createUser: 'alice', pwd: 'hers', roles: ['readWrite', {role: 'read', db: 'news'}]}"));
      root.getDatabase("secret").runCommand(json("{insert: 'c', documents: [{}, {}]}"));
      long cursor =
          root.getDatabase("secret")
              .runCommand(json("{find: 'c', batchSize: 1}"), BsonDocument.class)
              .getDocument("cursor")
              .getInt64("id")
              .getValue();
      MongoDatabase shop = alice.getDatabase("shop");
      shop.runCommand(json("{insert: 'c', documents: [{}]}"));
      assertEquals(List.of("shop"), alice.listDatabaseNames().into(new ArrayList<>()));
      assertCode(13, () -> alice.getDatabase("secret").getCollection("c").countDocuments());
      assertCode(13, () -> alice.getDatabase("news").drop());
      assertCode(43, () -> shop.runCommand(json("{getMore: " + cursor + ", collection: 'c'}")));
      for (String command :
          List.of(
              "{renameCollection: 'secret.c', to: 'shop.d'}",
              "{aggregate: 'c', pipeline: [{$out: {db: 'news', coll: 'c'}}], cursor: {}}",
              "{aggregate: 1, pipeline: [{$changeStream: {allChangesForCluster: true}}], cursor: {}}",
              "{updateUser: 'alice', roles: []}")) {
        assertCode(13, () -> shop.runCommand(json(command)));
      }
      root.getDatabase("shop").runCommand(json("{dropUser: 'alice'}"));
      assertCode(13, () -> shop.getCollection("c").find().first());
    }
  }

  @Test
  void nobodyIsListenedForBeyondThisMachineWithoutBothGuards() throws Exception {
    MongoServer.Options wide = MongoServer.Options.at(new InetSocketAddress(0));
    try (Database database = Database.open(directory)) {
      for (MongoServer.Options half :
          List.of(wide.secured(null, "password"), wide.secured(SSLContext.getDefault(), null))) {
        assertEquals(
            "open_listener",
            assertThrows(ProblemException.class, () -> MongoServer.start(database, half))
                .problem()
                .code());
      }
    }
  }

  @Test
  void aDamagedMessageIsReadOrRefused() {
    byte[] whole =
        new Message(ByteBuffer.allocate(32))
            .answer(
                Values.document("insert", "c", "documents", new Chance(2).documents(12)),
                new MemoryBudget(new MemoryPool(0), ""))
            .toByteArray();
    SplittableRandom random = new SplittableRandom(28);
    int refused = 0;
    for (int i = 0; i < 5_000; i++) {
      byte[] damaged = whole.clone();
      damaged[random.nextInt(Message.HEADER_BYTES, damaged.length)] =
          (byte) (random.nextBoolean() ? random.nextInt() : random.nextInt(20));
      try {
        new Message(ByteBuffer.wrap(damaged).order(ByteOrder.LITTLE_ENDIAN)).command();
      } catch (CommandException _) {
        refused++;
      }
    }
    assertTrue(refused > 500 && refused < 4_500, "" + refused);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "..",
        "../other",
        "a.b",
        "a b",
        "0/x",
        "*x",
        "%2F",
        "'\"\\",
        "\u001b[2J",
        "имя😀",
        "system.x"
      })
  void namesAreData(String name) {
    try (Served served = new Served(directory, Served.HERE)) {
      MongoCollection<BsonDocument> named = served.collection(name);
      served.collection("c").insertOne(json("{_id: 1}"));
      String field = name.replace(".", "_");
      named.createIndex(Values.document(field, 1), new IndexOptions().name(name).unique(true));
      named.insertOne(Values.document("_id", 2, field, 2));
      assertCode(11_000, () -> named.insertOne(Values.document("_id", 3, field, 2)));
      assertEquals(1, named.countDocuments(Values.document(field, 2)));
      assertEquals(
          Set.of("c", name),
          served.client.getDatabase("test").listCollectionNames().into(new HashSet<>()));
      named.drop();
      assertEquals(1, served.collection("c").countDocuments());
    }
  }

  @Test
  void invalidNamesAreRejectedByEveryCommand() throws IOException {
    try (Served served = new Served(directory, Served.HERE);
        Wire wire = new Wire(served.server.address().getPort(), "test")) {
      for (String database : List.of("", "*", "a.b", "../a", "a\0b", "a".repeat(64))) {
        for (String command :
            List.of(
                "{dropDatabase: 1}",
                "{listCollections: 1}",
                "{aggregate: 1, pipeline: [{$changeStream: {}}], cursor: {}}")) {
          assertEquals(73, wire.code(json(command).append("$db", Values.of(database))), command);
        }
      }
      for (String index : List.of("", "*", "a\0b", "a$ends", "a".repeat(2_000))) {
        assertEquals(
            67,
            wire.code(
                Values.document(
                    "createIndexes",
                    "c",
                    "indexes",
                    List.of(Values.document("key", json("{a: 1}"), "name", index)))));
      }
    }
  }

  @Test
  void expiryContinuesAfterAFailure() throws Exception {
    CountDownLatch failures = new CountDownLatch(2);
    InstantSource failing =
        () -> {
          if (Thread.currentThread().getName().equals("mongodb-expiry")) {
            failures.countDown();
            throw new AssertionError("an injected failure");
          }
          return Instant.now();
        };
    try (Served served =
        new Served(
            directory,
            new MongoServer.Options(
                Served.HERE.address(),
                null,
                null,
                (_, _) -> null,
                Map.of(),
                failing.withZone(ZoneOffset.UTC)))) {
      assertTrue(failures.await(1, TimeUnit.MINUTES));
      assertEquals(0, served.collection("c").countDocuments());
    }
  }
}
