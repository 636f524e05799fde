package dev.pinfold.mongo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.mongodb.MongoCommandException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoDatabase;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.json.JsonMode;
import org.bson.json.JsonWriterSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The same commands to a real MongoDB and to Pinfold: both fail, or both answer alike.
@Tag("drivers")
final class AgainstMongoTest {
  private static final JsonWriterSettings TYPED =
      JsonWriterSettings.builder().outputMode(JsonMode.SHELL).build();

  private final List<String> differences = new ArrayList<>();
  private List<MongoDatabase> both = List.of();
  private int answered;

  @Test
  void answersAlike(@TempDir Path directory) throws IOException {
    try (SystemProcess mongo = Systems.mongo(false);
        MongoClient real = MongoClients.create(mongo.url("mongodb", "").toString());
        Served ours = new Served(directory, Served.HERE)) {
      for (int seed = 0; seed < 8; seed++) {
        both = List.of(real.getDatabase("d" + seed), ours.client.getDatabase("d" + seed));
        Chance chance = new Chance(seed);
        List<BsonDocument> documents = chance.documents(40);
        both.forEach(
            database -> database.getCollection("c", BsonDocument.class).insertMany(documents));
        Stream.of("{a: 1}", "{'b.x': 1}", "{n: 1, d: -1}", "{d: 1}")
            .forEach(key -> both.getLast().getCollection("c").createIndex(BsonDocument.parse(key)));
        reads(chance);
        // Both refuse a document with arrays at two paths of an index.
        both.getFirst().getCollection("c").createIndex(BsonDocument.parse("{n: 1, d: -1}"));
        writes(chance);
        arrays(chance);
        collations(chance);
      }
      assertEquals(List.of(), ours.database.check(false, _ -> {}).findings());
    }
    System.out.println(answered + " commands were answered alike, " + differences.size() + " not");
    differences.forEach(System.out::println);
    assertEquals(0, differences.size());
    assertTrue(answered > 5_000);
  }

  /// To record a new case, add its commands to `answers.txt` and copy `target/answers.txt` over it.
  @Test
  void recordedAnswersAreThoseOfMongoDb() throws IOException {
    try (SystemProcess mongo = Systems.mongo(false);
        MongoClient real = MongoClients.create(mongo.url("mongodb", "").toString())) {
      List<Transcript> recorded = Transcript.recorded();
      List<Transcript> replayed =
          recorded.stream().map(each -> each.replayed(real.getDatabase("cases"))).toList();
      Files.writeString(
          Path.of("target/answers.txt"),
          replayed.stream().map(Transcript::toString).collect(Collectors.joining("\n")));
      for (int i = 0; i < recorded.size(); i++) {
        assertEquals(replayed.get(i), recorded.get(i));
      }
    }
  }

  private static List<String> lines(String name) throws IOException {
    try (InputStream text = AgainstMongoTest.class.getResourceAsStream(name)) {
      return new String(text.readAllBytes(), UTF_8).lines().toList();
    }
  }

  private void reads(Chance chance) throws IOException {
    for (int i = 0; i < 300; i++) {
      compare(
          chance.fill(
              "{find: 'c', filter: F, sort: "
                  + chance.of(
                      "{_id: 1}",
                      "{_id: -1}, limit: 3, skip: 1",
                      "{'P': 1, _id: 1}",
                      "{'P': -1, _id: 1}, limit: 2")
                  + ", projection: "
                  + chance.of(
                      "{}",
                      "{'P': 1}",
                      "{'P': 0}",
                      "{a: {$slice: -1}}",
                      "{a: {$elemMatch: {x: N}}, n: 1}")
                  + "}"));
    }
    for (String pipeline : lines("pipelines.txt")) {
      compare(
          chance.fill("{aggregate: 'c', cursor: {batchSize: 1000}, pipeline: [" + pipeline + "]}"));
    }
    for (String expression : lines("expressions.txt")) {
      for (int id = 0; id < 4; id++) {
        compare(
            chance.fill(
                "{aggregate: 'c', cursor: {}, pipeline: [{$match: {_id: "
                    + id
                    + "}}, {$set: {v: "
                    + expression
                    + "}}]}"));
      }
    }
  }

  @SuppressWarnings("ShortCircuitBoolean") // Both comparisons must run.
  private void writes(Chance chance) {
    for (int i = 0; i < 300; i++) {
      String id = "{_id: " + i % 45;
      String statement =
          chance.of(
              id + "}, upsert: true, u: " + chance.update(),
              id + ", 'P': C}, u: " + chance.update(),
              id + "}, u: " + chance.update(),
              id + ", a: {$elemMatch: {x: {$gte: N}}}}, u: {$set: {'a.$.y': S}}",
              id + "}, u: {$inc: {'b.$[e].x': 1}}, arrayFilters: [{'e.x': {$lt: N}}]");
      String update = chance.fill("{update: 'c', updates: [{q: " + statement + "}]}");
      if (!compare(update) | !compare("{find: 'c', filter: " + id + "}}")) {
        differences.add("  after " + update);
        return;
      }
    }
  }

  /// Updates and projects arrays that are replaced each time, so that most conditions match.
  private void arrays(Chance chance) {
    for (int i = 0; i < 120; i++) {
      String document = chance.fill(chance.arrays());
      String id = "{_id: " + i % 5;
      compare("{update: 'arrays', updates: [{q: " + id + "}, u: " + document + ", upsert: true}]}");
      String filter = id + ", " + chance.onArrays() + "}";
      int known = differences.size();
      compare(
          "{find: 'arrays', filter: "
              + filter
              + ", projection: {'"
              + chance.of("a", "b", "b.x")
              + ".$': 1}}");
      String update =
          "{update: 'arrays', updates: [{q: "
              + chance.of(filter + ", u: " + chance.positional(), id + "}, u: " + chance.filtered())
              + "}]}";
      compare(update);
      compare("{find: 'arrays', filter: " + id + "}}");
      if (differences.size() > known) {
        differences.add("  after " + update + " on " + document);
      }
      compare(
          "{find: 'arrays', sort: {"
              + chance.of(
                  "'b.x': 1, 'b.y': -1",
                  "'b.y': -1, 'b.x': -1",
                  "'b.0.x': -1",
                  "'a.1': 1",
                  "'b.x': 1, 'b.z': 1")
              + ", _id: 1}}");
    }
  }

  private void collations(Chance chance) {
    String words =
        IntStream.range(0, 40)
            .mapToObj(id -> "{_id: " + id + ", w: '" + chance.word() + "'}")
            .collect(Collectors.joining(", "));
    compare("{insert: 'words', documents: [" + words + "]}");
    for (int i = 0; i < 25; i++) {
      compare(
          "{find: 'words', filter: "
              + chance.of(
                  "{}", "{w: {$gte: '" + chance.word() + "'}}", "{w: '" + chance.word() + "'}")
              + ", sort: {w: 1, _id: 1}, collation: "
              + chance.collation()
              + "}");
    }
  }

  private boolean compare(String command) {
    List<List<String>> answers = both.stream().map(database -> answer(database, command)).toList();
    List<String> theirs = answers.getFirst();
    List<String> ours = answers.getLast();
    int at = Arrays.mismatch(theirs.toArray(), ours.toArray());
    if (at >= 0) {
      differences.add(
          command
              + "\n    theirs "
              + theirs.stream().skip(at).findFirst().orElse("")
              + "\n    ours   "
              + ours.stream().skip(at).findFirst().orElse(""));
    } else if (!ours.equals(List.of("fails"))) {
      answered++;
    }
    return at < 0;
  }

  private static List<String> answer(MongoDatabase database, String command) {
    try {
      BsonDocument answer = database.runCommand(BsonDocument.parse(command), BsonDocument.class);
      if (answer.containsKey("cursor")) {
        return answer.getDocument("cursor").getArray("firstBatch").stream()
            .map(found -> found.asDocument().toJson(TYPED))
            .toList();
      }
      // MongoDB counts a NaN that stays one as changed. The documents are compared in any case.
      boolean computes = command.contains("$mul") || command.contains("$inc");
      return List.of(
          answer.containsKey("writeErrors")
              ? "fails"
              : answer.get("n")
                  + " "
                  + (computes ? "" : answer.get("nModified"))
                  + " "
                  + answer.get("upserted"));
    } catch (MongoCommandException e) {
      return List.of(e.getCode() == 1 ? "a defect" : "fails");
    }
  }
}
