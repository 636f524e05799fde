package dev.pinfold.mongo;

import static dev.pinfold.mongo.Served.assertCode;
import static dev.pinfold.mongo.Served.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import dev.pinfold.mongo.values.Values;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Text indexes and views with transactions, other interfaces, restarts and limits. Their answers
/// are compared with MongoDB's in [RecordedAnswersTest].
final class TextAndViewsTest {
  @TempDir Path directory;

  private static BsonDocument run(Served served, String command) {
    return served.client.getDatabase("test").runCommand(json(command), BsonDocument.class);
  }

  private static long found(Served served, String words) {
    return served.collection("c").countDocuments(Filters.text(words));
  }

  @Test
  void aTextIndexFollowsTransactionsAndOtherInterfaces() {
    try (Served served = new Served(directory, Served.HERE);
        ClientSession session = served.client.startSession()) {
      MongoCollection<BsonDocument> c = served.collection("c");
      c.insertOne(json("{_id: 'a', t: 'green tea'}"));
      c.createIndex(json("{'$**': 'text'}"));
      for (boolean commits : List.of(false, true)) {
        session.startTransaction();
        c.insertOne(session, json("{_id: 'b', t: 'cakes'}"));
        c.updateOne(session, Filters.text("tea"), json("{$set: {t: 'cake and coffee'}}"));
        assertEquals(
            List.of(json("{_id: 'b', s: 2.1}"), json("{_id: 'a', s: 0.75}")),
            c.find(session, Filters.text("cake b -tea"))
                .projection(json("{t: 0, s: {$meta: 'textScore'}}"))
                .sort(json("{s: {$meta: 'textScore'}}"))
                .into(new ArrayList<>()));
        assertEquals(0, c.countDocuments(session, Filters.text("tea")));
        assertEquals(List.of(1L, 0L), List.of(found(served, "tea"), found(served, "cake")));
        (commits ? (Runnable) session::commitTransaction : (Runnable) session::abortTransaction)
            .run();
      }
      assertEquals(List.of(0L, 2L), List.of(found(served, "tea"), found(served, "cake")));
      served.database.transact(
          transaction -> {
            transaction.set(
                "c", "a", dev.pinfold.documents.value.Path.of("u"), "\"milk\"".getBytes(UTF_8));
            return true;
          });
    }
    try (Served served = new Served(directory, Served.HERE)) {
      assertEquals(1, found(served, "milk"));
      assertEquals(List.of(), served.database.check(false, _ -> {}).findings());
    }
  }

  @Test
  void aTextIndexTakesLongDocumentsUpToItsLimit() {
    IntFunction<BsonDocument> words =
        count ->
            Values.document(
                "t",
                IntStream.range(0, count)
                    .mapToObj(at -> "w" + at)
                    .collect(Collectors.joining(" ")));
    try (Served served = new Served(directory, Served.HERE)) {
      served.collection("c").createIndex(json("{t: 'text'}"));
      served.collection("c").insertOne(words.apply(20_000));
      assertCode(201, () -> served.collection("c").insertOne(words.apply(100_001)));
      assertEquals(1, found(served, "w19999"));
      assertTrue(
          run(served, "{explain: {find: 'c', filter: {$text: {$search: 'w1'}}}}")
              .toJson()
              .contains("t_text"));
    }
  }

  @Test
  void viewsSurviveARestartUseIndexesAndHaveLimits() {
    try (Served served = new Served(directory, Served.HERE)) {
      served
          .collection("v0")
          .insertMany(IntStream.range(0, 300).mapToObj(n -> Values.document("n", n)).toList());
      served.collection("v0").createIndex(json("{n: 1}"));
      for (int i = 1; i <= 20; i++) {
        run(
            served,
            "{create: 'v"
                + i
                + "', viewOn: 'v"
                + (i - 1)
                + "', pipeline: [{$set: {d: "
                + i
                + "}}]}");
      }
      assertCode(165, () -> run(served, "{create: 'deep', viewOn: 'v20'}"));
      String unions = String.join(", ", Collections.nCopies(30, "{$unionWith: 'v10'}"));
      assertCode(
          165, () -> run(served, "{create: 'wide', viewOn: 'v0', pipeline: [" + unions + "]}"));
      assertCode(
          165, () -> run(served, "{aggregate: 'v0', cursor: {}, pipeline: [" + unions + "]}"));
    }
    try (Served served = new Served(directory, Served.HERE)) {
      assertEquals(
          json("{n: 7, d: 20}"),
          served.collection("v20").find(json("{n: 7}")).projection(json("{_id: 0}")).first());
      assertTrue(run(served, "{explain: {find: 'v20', filter: {n: 7}}}").toJson().contains("n_1"));
      assertCode(166, () -> served.collection("v1").watch().cursor().close());
      served.client.getDatabase("test").drop();
      assertNull(served.client.getDatabase("test").listCollectionNames().first());
    }
  }
}
