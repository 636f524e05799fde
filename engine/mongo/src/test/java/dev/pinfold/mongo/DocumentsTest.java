package dev.pinfold.mongo;

import static dev.pinfold.mongo.Served.assertCode;
import static dev.pinfold.mongo.Served.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.mongodb.MongoBulkWriteException;
import com.mongodb.bulk.BulkWriteError;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoCursor;
import com.mongodb.client.model.IndexOptions;
import com.mongodb.client.model.InsertManyOptions;
import com.mongodb.client.model.UpdateOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.bson.codecs.BsonDocumentCodec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The ordinary life of the driver for Java.
final class DocumentsTest {
  private static volatile Duration ahead = Duration.ZERO;
  private static Served served;
  private MongoCollection<BsonDocument> things;
  private String name;

  @BeforeAll
  static void start(@TempDir Path directory) {
    InstantSource time = () -> Instant.now().plus(ahead);
    served =
        new Served(
            directory,
            new MongoServer.Options(
                Served.HERE.address(),
                null,
                null,
                (_, _) -> null,
                Map.of(),
                time.withZone(ZoneOffset.UTC)));
  }

  @AfterAll
  static void end() {
    try (Served ending = served) {
      assertEquals(List.of(), ending.database.check(false, _ -> {}).findings());
    }
  }

  @BeforeEach
  void name(TestInfo test) {
    name = test.getTestMethod().orElseThrow().getName();
    things = served.collection(name);
  }

  private List<BsonDocument> all() {
    return things.find().into(new ArrayList<>());
  }

  @Test
  void allOfBsonComesBackByteForByte() {
    BsonDocument values =
        json(
            """
        {_id: {k: NumberLong(1)}, z: 1, long: NumberLong(1), big: NumberLong('-9223372036854775808'), whole: 1.0, zero: -0.0, tiny: 4.9e-324, nan: NaN,
         decimal: NumberDecimal('1.10'), date: ISODate('2026-01-31T10:00:00Z'), far: {$date: {$numberLong: '-99999999999999999'}}, '': '\\u0000😀',
         id: ObjectId('65a000000000000000000001'), bytes: BinData(128, 'AQI='), pattern: /a.b/im, stamp: Timestamp(5, 6), least: MinKey, most: MaxKey,
         code: {$code: 'f()', $scope: {n: NumberLong(2)}}, symbol: {$symbol: 's'}, none: undefined, 'a.b': [[], {}, null], ref: {$ref: 'c', $id: 1}}
        """);
    things.insertOne(values);
    assertEquals(
        new RawBsonDocument(values, new BsonDocumentCodec()).getByteBuffer().asNIO(),
        things
            .find(json("{_id: {k: 1.0}}"), RawBsonDocument.class)
            .first()
            .getByteBuffer()
            .asNIO());
  }

  @Test
  void bothSidesSeeWhatTheOtherWrites() {
    served
        .database
        .collection(name)
        .put("5", "{\"n\": 2.5, \"at\": {\"$date\": \"soon\"}}".getBytes(UTF_8));
    things.insertOne(json("{_id: 5, n: NumberLong(3), at: ISODate('2026-01-31T10:00:00Z')}"));
    assertCode(11_000, () -> things.insertOne(json("{_id: 5.0}")));
    assertEquals(
        2, things.updateMany(json("{n: {$gt: 2}}"), json("{$inc: {n: 1}}")).getModifiedCount());
    assertEquals(1, things.countDocuments(json("{_id: {$gt: '4'}, n: 3.5}")));
    assertEquals(
        "{\"$id\":5,\"n\":4E0,\"at\":{\"$date\":\"2026-01-31T10:00:00.000Z\"}}",
        new String(served.database.collection(name).get("$:5"), UTF_8));
  }

  @Test
  void indexesChangeNoAnswer() {
    for (int seed = 0; seed < 2; seed++) {
      Chance chance = new Chance(seed);
      things.drop();
      things.insertMany(chance.documents(60));
      Stream.of("{a: 1}", "{'b.x': 1, 'b.y': 1}", "{n: 1, d: -1}", "{d: 1}")
          .forEach(key -> things.createIndex(json(key)));
      for (int i = 0; i < 80; i++) {
        List<BsonDocument> stages =
            Stream.of(
                    "{$skip: 0}",
                    "{$match: F}",
                    chance.of("{$sort: {_id: -1}}", "{$sort: {'P': 1, _id: 1}}"),
                    "{$limit: 5}")
                .map(stage -> json(chance.fill(stage)))
                .toList();
        assertEquals(
            things.aggregate(stages).into(new ArrayList<>()),
            things.aggregate(stages.subList(1, 4)).batchSize(2).into(new ArrayList<>()),
            stages::toString);
      }
    }
    things.insertOne(json("{b: [{x: 1, y: 1}, {x: 2, y: 2}]}"));
    String plan =
        things
            .find(json("{d: {$gt: ISODate('2026-01-31T10:00:00Z')}}"))
            .sort(json("{d: -1}"))
            .explain()
            .toJson();
    assertTrue(plan.contains("IXSCAN") && !plan.contains("SORT"), plan);
  }

  @Test
  void aUniqueIndexJudgesWholeUpdates() {
    things.createIndex(json("{a: 1, b: 1}"), new IndexOptions().unique(true));
    List<BsonDocument> some =
        Stream.of(
                "{_id: 1, a: 1, b: 1}",
                "{_id: 2, a: NumberLong(1), b: 1.0}",
                "{_id: 3, a: 2, b: 1}")
            .map(Served::json)
            .toList();
    MongoBulkWriteException refused =
        assertThrows(
            MongoBulkWriteException.class,
            () -> things.insertMany(some, new InsertManyOptions().ordered(false)));
    assertEquals(
        List.of(1), refused.getWriteErrors().stream().map(BulkWriteError::getIndex).toList());
    assertCode(11_000, () -> things.updateOne(json("{_id: 1}"), json("{$set: {a: 2}}")));
    things.updateOne(json("{_id: 1}"), json("{$set: {a: 2, b: 2}}"));
    assertEquals(List.of(json("{_id: 1, a: 2, b: 2}"), some.getLast()), all());
  }

  @Test
  void aTransactionChecksAUniqueIndexAtEachWrite() {
    things.createIndex(json("{a: 1}"), new IndexOptions().unique(true));
    things.insertMany(List.of(json("{_id: 1, a: 1}"), json("{_id: 2, a: 2}")));
    try (ClientSession session = served.client.startSession()) {
      for (String duplicate : List.of("{a: 2}", "{a: 3}")) {
        session.startTransaction();
        things.updateOne(session, json("{_id: 1}"), json("{$set: {a: 3}}"));
        things.insertOne(session, json("{a: 1}"));
        assertCode(11_000, () -> things.insertOne(session, json(duplicate)));
        session.abortTransaction();
      }
    }
  }

  @Test
  void anUpdateWaitsOnlyForItsOwnPaths() {
    things.insertOne(json("{_id: 'one', peers: {a: 0, b: 0}}"));
    served.database.transact(
        transaction -> {
          transaction.set(
              name, "one", dev.pinfold.documents.value.Path.of("peers", "a"), "7".getBytes(UTF_8));
          return things.updateOne(
              json("{_id: 'one'}"), json("{$inc: {'peers.b': 1, 'peers.c': 2}}"));
        });
    assertEquals(1, things.countDocuments(json("{'peers.a': 7, 'peers.b': 1, 'peers.c': 2}")));
  }

  @Test
  void manyClientsLoseNoUpdateAndTakeNothingTwice() throws Exception {
    things.insertMany(
        IntStream.range(0, 60)
            .mapToObj(id -> json("{_id: " + id + ", free: true, sum: 0}"))
            .toList());
    List<Callable<Set<BsonValue>>> clients =
        IntStream.range(0, 6)
            .<Callable<Set<BsonValue>>>mapToObj(
                client ->
                    () -> {
                      Set<BsonValue> taken = new HashSet<>();
                      try (ClientSession session = served.client.startSession()) {
                        for (int i = 0; i < 10; i++) {
                          taken.add(
                              things
                                  .findOneAndUpdate(
                                      json("{free: true}"), json("{$set: {free: false}}"))
                                  .get("_id"));
                          things.updateOne(
                              json("{_id: 'all'}"),
                              json("{$inc: {'of.c" + client + "': 1}}"),
                              new UpdateOptions().upsert(true));
                          things.updateOne(
                              json("{_id: 0, sum: {$lt: 25}}"), json("{$inc: {sum: 1}}"));
                          session.withTransaction(
                              () ->
                                  things.updateOne(
                                      session,
                                      json("{_id: 1}"),
                                      json(
                                          "{$set: {sum: "
                                              + (things
                                                      .find(session, json("{_id: 1}"))
                                                      .first()
                                                      .getInt32("sum")
                                                      .getValue()
                                                  + 1)
                                              + "}}")));
                        }
                      }
                      return taken;
                    })
            .toList();
    Set<BsonValue> taken = new HashSet<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (Future<Set<BsonValue>> client : threads.invokeAll(clients)) {
        taken.addAll(client.get());
      }
    }
    assertEquals(60, taken.size());
    assertEquals(
        List.of(25, 60),
        all().stream().limit(2).map(thing -> thing.getInt32("sum").getValue()).toList());
    assertEquals(
        Collections.nCopies(6, new BsonInt32(10)),
        List.copyOf(all().getLast().getDocument("of").values()));
  }

  @Test
  void aTransactionIsSeenWholeOrNotAndEndsWhenItIsLeft() throws InterruptedException {
    things.insertMany(List.of(json("{_id: 1}"), json("{_id: 2}")));
    try (ClientSession session = served.client.startSession()) {
      session.startTransaction();
      things.deleteOne(session, json("{_id: 1}"));
      things.insertOne(session, json("{_id: 0}"));
      things.updateMany(json("{}"), json("{$set: {later: true}}"));
      assertEquals(
          List.of(json("{_id: 0}"), json("{_id: 2}")),
          things.find(session).into(new ArrayList<>()));
      assertCode(112, session::commitTransaction);
      assertEquals(List.of(json("{_id: 1, later: true}"), json("{_id: 2, later: true}")), all());
      session.startTransaction();
      things.deleteOne(session, json("{_id: 1}"));
      ahead = ahead.plusMinutes(2);
      assertCode(
          251,
          () -> {
            for (int look = 0; look < 1_000; look++) {
              things.find(session).first();
              Thread.sleep(100);
            }
          });
    }
  }

  @Test
  void aChangeStreamHasTheValuesOfItsMomentAndGoesOnFromAToken() {
    BsonDocument token;
    try (MongoCursor<BsonDocument> events =
        things.watch().withDocumentClass(BsonDocument.class).cursor()) {
      things.insertMany(List.of(json("{_id: 1, n: 1}"), json("{_id: 2}")));
      things.updateOne(json("{_id: 1}"), json("{$inc: {n: 1}}"));
      served.database.collection(name).delete("$:1");
      BsonDocument first = events.next();
      assertEquals(json("{_id: 1, n: 1}"), first.get("fullDocument"));
      token = first.getDocument("_id");
      // Clients have stored tokens in this format: identity, commit and number of events.
      long commit = first.getTimestamp("clusterTime").getValue();
      assertEquals(
          "%s%016x%08x".formatted(served.database.identity(), commit - 1, 1),
          token.getString("_data").getValue());
    }
    try (MongoCursor<BsonDocument> events =
        things.watch().resumeAfter(token).withDocumentClass(BsonDocument.class).cursor()) {
      assertEquals(json("{_id: 2}"), events.next().get("documentKey"));
      assertEquals(
          json("{n: 2}"), events.next().getDocument("updateDescription").get("updatedFields"));
      assertEquals(json("{_id: 1}"), events.next().get("documentKey"));
      things.drop();
      assertEquals(
          List.of("drop", "invalidate"),
          Stream.of(events.next(), events.next())
              .map(event -> event.getString("operationType").getValue())
              .toList());
    }
  }

  @Test
  void aChangeStreamHasEveryWriteOfATransaction() {
    try (MongoCursor<BsonDocument> events =
            things.watch().withDocumentClass(BsonDocument.class).cursor();
        ClientSession session = served.client.startSession()) {
      session.startTransaction();
      things.insertOne(session, json("{_id: 2, n: 1}"));
      things.insertOne(session, json("{_id: 1}"));
      things.updateOne(session, json("{_id: 2}"), json("{$inc: {n: 1}}"));
      things.deleteOne(session, json("{_id: 1}"));
      session.commitTransaction();
      session.startTransaction();
      things.insertOne(session, json("{_id: 3}"));
      things.deleteOne(session, json("{_id: 3}"));
      session.commitTransaction();
      things.insertOne(json("{_id: 4}"));
      List<BsonDocument> seen = new ArrayList<>();
      do {
        seen.add(events.next());
      } while (!seen.getLast().get("documentKey").equals(json("{_id: 4}")));
      assertEquals(
          List.of(
              "insert 2", "insert 1", "update 2", "delete 1", "insert 3", "delete 3", "insert 4"),
          seen.stream()
              .map(
                  event ->
                      event.getString("operationType").getValue()
                          + " "
                          + event.getDocument("documentKey").getInt32("_id").getValue())
              .toList());
      assertEquals(json("{_id: 2, n: 1}"), seen.getFirst().get("fullDocument"));
    }
  }

  @Test
  void aChangeStreamStartsAtATimeOfTheClock() throws InterruptedException {
    things.insertOne(json("{_id: 'early'}"));
    long second = Instant.now().getEpochSecond() + 1;
    while (Instant.now().getEpochSecond() < second) {
      Thread.sleep(50);
    }
    things.insertOne(json("{_id: 'late'}"));
    things.insertOne(json("{_id: 'later'}"));
    try (MongoCursor<BsonDocument> events =
        things
            .watch()
            .startAtOperationTime(new BsonTimestamp((int) second, 0))
            .withDocumentClass(BsonDocument.class)
            .cursor()) {
      assertEquals(json("{_id: 'late'}"), events.next().get("documentKey"));
    }
  }

  @Test
  void theReverseNaturalOrderIsRefusedInATransactionForIdsThatDoNotShowIt() {
    things.insertMany(List.of(json("{_id: 'z'}"), json("{_id: 'b'}")));
    try (ClientSession session = served.client.startSession()) {
      session.startTransaction();
      assertCode(238, () -> things.find(session).sort(json("{$natural: -1}")).first());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "59    | {mapReduce: '@'}",
        "40415 | {find: '@', min: {a: 1}}",
        "73    | {find: '$users'}",
        "100   | {drop: '@', writeConcern: {w: 2}}",
        "2     | {create: 'checked', validator: {$where: 1}}",
        "67    | {createIndexes: '@', indexes: [{key: {a: 1}, name: 'a', partialFilterExpression: {b: {$ne: 1}}}]}",
        "67    | {createIndexes: '@', indexes: [{key: {a: '2dsphere'}, name: 'a'}]}",
        "238   | {aggregate: '@', pipeline: [{$set: {a: {$convert: {input: 'March 9, 2024', to: 'date', onError: null}}}}], cursor: {}}",
        "2     | {createIndexes: '@', indexes: [{key: {a: 1}, name: 'a', unique: true, collation: {locale: 'xx'}}]}",
        "40324 | {aggregate: '@', pipeline: [{$geoNear: {}}], cursor: {}}",
        "10334 | {aggregate: '@', pipeline: [{$set: {a: {$reduce: {input: {$range: [0, 99]}, initialValue: 'x', in: {$concat: ['$$value', '$$value']}}}}}], cursor: {}}",
        "292   | {aggregate: '@', pipeline: [{$set: {a: {$range: [0, 9999]}, b: {$range: [0, 9999]}}}, {$unwind: '$a'}, {$sort: {a: 1}}], cursor: {}, allowDiskUse: false}",
        "50    | {aggregate: '@', pipeline: [{$set: {a: {$range: [0, 99999]}, b: {$range: [0, 99999]}}}, {$unwind: '$a'}, {$unwind: '$b'}, {$count: 'n'}], cursor: {}, maxTimeMS: 20}",
      })
  void whatIsNotThereOrTooMuchIsRefused(int code, String command) {
    things.insertOne(json("{}"));
    assertCode(
        code, () -> served.client.getDatabase("test").runCommand(json(command.replace("@", name))));
  }
}
