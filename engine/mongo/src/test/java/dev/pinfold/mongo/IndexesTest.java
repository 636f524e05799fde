package dev.pinfold.mongo;

import static dev.pinfold.mongo.Served.assertCode;
import static dev.pinfold.mongo.Served.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.IndexOptions;
import com.mongodb.client.model.UpdateOptions;
import dev.pinfold.base.Operation;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.mongo.store.Namespace;
import dev.pinfold.mongo.store.Records;
import dev.pinfold.mongo.store.Store;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.CommandException;
import dev.pinfold.mongo.values.Values;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Indexes are used, change no result, and hold for every writer.
final class IndexesTest {
  private static final String COLLATION = "collation: {locale: 'en', strength: 2}";
  private static Served served;

  @BeforeAll
  static void start(@TempDir Path directory) {
    served = new Served(directory, Served.HERE);
    served
        .collection("orders")
        .insertMany(
            IntStream.range(0, 1_000)
                .mapToObj(n ->
                    json(
                        "{_id: %d, n: %1$d, state: %d, items: [{sku: %1$d}], paid: %s, email: 'user%1$d', code: 'c%1$d-x'}"
                            .formatted(n, n % 4, n == 77 ? null : true)))
                .toList());
    index(
        "orders",
        "key: {'items.sku': 1}",
        "key: {paid: 1}",
        "key: {n: 1}",
        "key: {state: 1, n: -1}",
        "key: {email: 1}, " + COLLATION,
        "key: {code: 1}");
  }

  @AfterAll
  static void stop() {
    try (Served ending = served) {
      assertEquals(List.of(), ending.database.check(false, _ -> {}).findings());
    }
  }

  private static BsonDocument run(String command) {
    return served.client.getDatabase("test").runCommand(json(command), BsonDocument.class);
  }

  private static void index(String collection, String... indexes) {
    for (int i = 0; i < indexes.length; i++) {
      run(
          "{createIndexes: '"
              + collection
              + "', indexes: [{name: 'i"
              + i
              + "', "
              + indexes[i]
              + "}]}");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "filter: {items: {$elemMatch: {sku: 77}}}",
        "filter: {'items.sku': {$all: [77]}}",
        "filter: {paid: null}",
        "filter: {code: /^c77-/}",
        "filter: {paid: {$ne: 1}, state: 1}, sort: {n: 1}, skip: 19, limit: 1",
        "filter: {$expr: {$eq: ['$n', 77]}}",
        "filter: {email: 'USER77'}, " + COLLATION,
        "filter: {email: {$gt: 'USER76', $lt: 'USER770'}, n: {$mod: [1000, 77]}}, " + COLLATION,
        "sort: {state: 1, n: -1}, skip: 480, limit: 1",
        "sort: {state: -1, n: 1}, skip: 519, limit: 1"
      })
  void aQueryUsesItsIndex(String query) {
    String find = "{find: 'orders', projection: {_id: 1}, " + query + "}";
    assertEquals(
        List.of(json("{_id: 77}")),
        run(find).getDocument("cursor").getArray("firstBatch").getValues());
    String plan =
        run("{explain: " + find + "}")
            .getDocument("queryPlanner")
            .getDocument("winningPlan")
            .toJson();
    assertTrue(plan.contains("IXSCAN") && !plan.contains("SORT"), plan);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{$set: {x: 1}}, {$match: {n: 77}}",
        "@, {$unwind: '$o'}, {$match: {n: 77, 'o.state': 1}}",
        "@, {$sort: {n: 1}}, {$skip: 77}, {$limit: 1}"
      })
  void aggregate_conditionOrSortAfterOtherStages_usesItsIndex(String stages) {
    String join = "{$lookup: {from: 'orders', localField: 'n', foreignField: '_id', as: 'o'}}";
    String aggregate =
        "{aggregate: 'orders', cursor: {}, pipeline: [%s, {$project: {_id: 1}}]}"
            .formatted(stages.replace("@", join));
    assertEquals(List.of(json("{_id: 77}")), result(aggregate));
    String plan = run("{explain: " + aggregate + "}").toJson();
    assertTrue(plan.contains("IXSCAN") && !plan.contains("SORT"), plan);
  }

  @Test
  void lookup_foreignFieldWithoutIndex_joinsEachDocument() {
    assertEquals(
        List.of(json("{n: 1000}")),
        result(
            """
            {aggregate: 'orders', cursor: {}, pipeline: [
              {$lookup: {from: 'orders', localField: 'email', foreignField: 'email', as: 'o'}},
              {$match: {$expr: {$eq: ['$o._id', ['$_id']]}}},
              {$count: 'n'}]}
            """));
  }

  @Test
  void aQueryInATransactionDoesNotFailOnADocumentThatItHasDeleted() {
    MongoCollection<BsonDocument> deleted = served.collection("deleted");
    deleted.insertMany(List.of(json("{_id: 1, a: [1], b: [1], n: 0}"), json("{_id: 2, n: 1}")));
    try (ClientSession session = served.client.startSession()) {
      session.startTransaction();
      deleted.deleteOne(session, json("{_id: 1}"));
      for (String filter : List.of("{}", "{$expr: {$divide: [1, '$n']}}")) {
        assertEquals(
            List.of(json("{_id: 2, n: 1}")),
            deleted.find(session, json(filter)).sort(json("{a: 1, b: 1}")).into(new ArrayList<>()));
      }
    }
  }

  @Test
  void anUpsertInATransactionFailsAtOnceIfItViolatesAnIndex() {
    index("upserts", "key: {code: 1}, unique: true", "key: {'a.0': 1, b: 1}");
    MongoCollection<BsonDocument> upserts = served.collection("upserts");
    upserts.insertOne(json("{_id: 1, code: 1}"));
    Map.of(11_000, "{$set: {code: 1}}", 171, "{$set: {a: [1], b: [1]}}")
        .forEach((code, update) -> {
          try (ClientSession session = served.client.startSession()) {
            session.startTransaction();
            UpdateOptions upsert = new UpdateOptions().upsert(true);
            assertCode(
                code, () -> upserts.updateOne(session, json("{_id: 2}"), json(update), upsert));
          }
        });
  }

  @Test
  void aQueryStopsAtItsLimit() {
    // The expression fails on any document that is read after the match.
    assertEquals(
        1,
        run("{find: 'orders', limit: 1, filter: {$expr: {$eq: [{$divide: [1, {$cond: [{$gt: ['$n', 5]}, 0, {$add: ['$n', -6]}]}]}, -1]}}}")
            .getDocument("cursor")
            .getArray("firstBatch")
            .size());
  }

  private static List<BsonValue> result(String command) {
    BsonDocument response = run(command);
    return response.containsKey("cursor")
        ? response.getDocument("cursor").getArray("firstBatch").getValues()
        : List.of(response.get("n", response.get("values")));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void indexesChangeNoResult(int seed) {
    Chance chance = new Chance(seed);
    List<BsonDocument> documents = chance.documents(300);
    documents.forEach(
        document -> document.putAll(json(chance.fill("{i: I, w: '" + chance.word() + "', v: S}"))));
    List<String> both = List.of("indexed" + seed, "scanned" + seed);
    both.forEach(name -> served.collection(name).insertMany(documents));
    index(
        both.getFirst(),
        "key: {a: 1}",
        "key: {'b.x': 1, 'b.y': -1}",
        "key: {i: 1, n: -1}",
        "key: {i: -1, v: 1}",
        "key: {d: 1}, sparse: true",
        "key: {v: 1}",
        "key: {w: -1, a: 1}, " + COLLATION,
        "key: {a: 1}, sparse: true, " + COLLATION,
        "key: {v: 1}, partialFilterExpression: {i: 1}, " + COLLATION,
        "key: {'a.0': 1}");
    for (int i = 0; i < 250; i++) {
      String filter =
          chance.fill(
              chance.of(
                  "F",
                  "{}",
                  "{'Q': null}",
                  "{i: I}",
                  "{i: {$gt: I}}",
                  "{i: I, n: C}",
                  "{i: 1, v: C}",
                  "{'b.x': S, 'b.y': N}",
                  "{'a.0': S}",
                  "{v: /^a/}",
                  "{a: {$regex: '^ab?'}}",
                  "{$expr: {$eq: ['$P', S]}}",
                  "{$expr: {$in: ['$v', [S, S]]}}",
                  "{w: '" + chance.word() + "', a: C}",
                  "{w: {$lte: '" + chance.word() + "'}}"));
      String collation = chance.of("", ", " + COLLATION);
      String command =
          chance.of(
              "{find: '@', batchSize: 999, sort: {_id: 1}, filter: " + filter + collation + "}",
              "{count: '@', query: " + filter + collation + "}",
              "{aggregate: '@', cursor: {}, pipeline: [{$match: " + filter + "}, {$count: 'n'}]}",
              "{distinct: '@', key: '"
                  + chance.of("i", "d", "w")
                  + "', query: "
                  + chance.of("{}", filter)
                  + "}",
              // Equal keys are in any order, so only a value that depends on the key is compared.
              "{aggregate: '@', cursor: {batchSize: 999}, pipeline: [{$match: "
                  + filter
                  + "}, "
                  + chance.of(
                      "{$sort: {i: 1, n: -1}}, {$project: {_id: 0, i: 1, n: {$toDouble: '$n'}}}",
                      "{$sort: {i: 1, v: -1}}, {$project: {_id: 0, i: 1, v: {$cmp: ['$v', 1]}}}",
                      "{$sort: {w: 1}}, {$project: {_id: 0, w: {$cmp: ['$w', 'l']}}}")
                  + "]"
                  + collation
                  + "}");
      assertEquals(
          result(command.replace("@", both.getLast())),
          result(command.replace("@", both.getFirst())),
          command);
    }
  }

  @Test
  void aUniqueIndexAlsoJudgesJsonWriters() {
    index(
        "users",
        "key: {name: 1}, unique: true, partialFilterExpression: {active: true}, " + COLLATION);
    served.collection("users").insertOne(json("{name: 'Ann', active: true}"));
    dev.pinfold.documents.Collection users = served.database.collection("users");
    users.put("x", "{\"name\": \"ANN\"}".getBytes(UTF_8));
    assertEquals(
        "duplicate_value",
        assertThrows(
                ProblemException.class,
                () ->
                    users.set(
                        "x", dev.pinfold.documents.value.Path.of("active"), "true".getBytes(UTF_8)))
            .problem()
            .code());
  }

  @Test
  void aPartialTtlDeletesOnlyItsDocuments() throws InterruptedException {
    index(
        "jobs",
        "key: {at: 1}, expireAfterSeconds: 999999999, partialFilterExpression: {done: true}");
    served
        .collection("jobs")
        .insertMany(
            Stream.of(true, false)
                .map(done ->
                    json(
                        "{_id: "
                            + done
                            + ", done: "
                            + done
                            + ", at: ISODate('2020-01-01T00:00:00Z')}"))
                .toList());
    run("{collMod: 'jobs', index: {name: 'i0', expireAfterSeconds: 1}}");
    for (int look = 0; look < 1_200 && served.collection("jobs").countDocuments() == 2; look++) {
      Thread.sleep(100);
    }
    assertEquals(List.of(Values.of(List.of(false))), result("{distinct: 'jobs', key: '_id'}"));
  }

  /// Stores a unique index on `a` as release e2df7b64 did, with the given documents.
  private static void storeOldIndex(Path directory, String... documents) {
    try (Served old = new Served(directory, Served.HERE)) {
      old.collection("c").insertMany(Stream.of(documents).map(Served::json).toList());
      old.database
          .collection("c")
          .createIndex("a_1", IndexRule.UNIQUE, dev.pinfold.documents.value.Path.of("a"));
      new Records(old.database, "catalog")
          .put(
              old.database.collectionNumber("c") + "/a_1",
              json("{v: 2, key: {a: 1}, name: 'a_1', unique: true}"));
    }
  }

  @Test
  void anOldUniqueIndexHoldsAndIsUpgradedWhenItIsDeclaredAgain(@TempDir Path directory) {
    storeOldIndex(directory, "{a: null}", "{a: {x: 1, y: 1}}");
    try (Served upgraded = new Served(directory, Served.HERE)) {
      MongoCollection<BsonDocument> c = upgraded.collection("c");
      assertCode(11_000, () -> c.insertOne(json("{a: null}")));
      c.createIndex(json("{a: 1}"), new IndexOptions().unique(true));
      assertCode(11_000, () -> c.insertOne(json("{}")));
      c.insertOne(json("{a: {y: 1, x: 1}}"));
      assertEquals(2, c.listIndexes().into(new ArrayList<>()).size());
      c.dropIndex("a_1");
      assertEquals(1, upgraded.database.collection("c").indexes().size());
      assertEquals(List.of(), upgraded.database.check(false, _ -> {}).findings());
    }
  }

  @Test
  void anOldUniqueIndexStaysIfItsDocumentsBreakTheNewRules(@TempDir Path directory) {
    storeOldIndex(directory, "{a: null}", "{}");
    try (Served upgraded = new Served(directory, Served.HERE)) {
      upgraded.collection("c").createIndex(json("{a: 1}"), new IndexOptions().unique(true));
      assertCode(11_000, () -> upgraded.collection("c").insertOne(json("{a: null}")));
      assertEquals(2, upgraded.collection("c").countDocuments());
    }
  }

  @Test
  void aCancelledBuildLeavesNoIndex() {
    served
        .collection("cancelled")
        .insertMany(IntStream.range(0, 300).mapToObj(n -> Values.document("n", n)).toList());
    Store store = new Store(served.database, Clock.systemUTC());
    Operation cancelled =
        new Operation() {
          @Override
          public RuntimeException cancellation() {
            return Code.MAX_TIME_M_S_EXPIRED.of("cancelled");
          }
        };
    assertThrows(
        CommandException.class,
        () ->
            cancelled.run(() -> {
              store
                  .indexes()
                  .create(
                      new Namespace("test", "cancelled"),
                      List.of(json("{key: {n: 1}, name: 'n', unique: true}")),
                      false);
              return true;
            }));
    served.collection("cancelled").insertOne(json("{n: 1}"));
    served.collection("cancelled").insertMany(List.of(json("{}"), json("{}")));
    assertEquals(1, served.collection("cancelled").listIndexes().into(new ArrayList<>()).size());
  }
}
