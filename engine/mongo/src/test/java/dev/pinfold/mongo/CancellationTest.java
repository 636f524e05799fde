package dev.pinfold.mongo;

import static dev.pinfold.mongo.Served.json;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.documents.Database;
import dev.pinfold.mongo.language.Operators;
import dev.pinfold.mongo.values.Values;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonValue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Work stops when its time is up or its client is gone, and its cost is linear. Each slow command
/// here would run for hours.
final class CancellationTest {
  private static Served served;

  @BeforeAll
  static void start(@TempDir Path directory) {
    served = new Served(directory, Served.HERE);
    served
        .collection("c")
        .insertOne(
            Values.document(
                "s", "a".repeat(4_000_000), "a", IntStream.range(0, 50_000).boxed().toList()));
  }

  @AfterAll
  static void stop() {
    served.close();
  }

  private static Wire connect() throws IOException {
    return new Wire(served.server.address().getPort(), "test");
  }

  static Stream<BsonDocument> slowCommands() {
    BsonDocument pattern = json("{s: /(a|aa){1000}b/}");
    return Stream.of(
        // The engine evaluates the first filter, and the server the others.
        Values.document(
            "find", "c", "filter", Values.document("$or", Collections.nCopies(20, pattern))),
        Values.document(
            "count", "c", "query", Values.document("$nor", Collections.nCopies(20, pattern))),
        Values.document(
            "delete",
            "c",
            "deletes",
            List.of(
                Values.document(
                    "limit",
                    0,
                    "q",
                    Values.document(
                        "a",
                        Values.document(
                            "$all",
                            Collections.nCopies(50_000, json("{$elemMatch: {$size: 1}}")).stream()
                                .map(each -> Values.document("$not", each))
                                .toList()))))));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("slowCommands")
  void theTimeLimitEndsInnerLoops(BsonDocument command) throws IOException {
    try (Wire wire = connect()) {
      assertEquals(50, wire.code(command.append("maxTimeMS", Values.of(100))));
    }
  }

  private static void awaitConnections(Wire observer, IntPredicate wanted) throws Exception {
    for (int look = 0;
        !wanted.test(
            observer
                .run(json("{serverStatus: 1}"))
                .getDocument("connections")
                .getInt32("current")
                .getValue());
        look++) {
      assertTrue(look < 3_000, "the connection is still being served");
      Thread.sleep(20);
    }
  }

  @Test
  void aClosedConnectionEndsItsCommand(@TempDir Path directory) throws Exception {
    try (Database database = Database.open(directory);
        MongoServer server = MongoServer.start(database, Served.HERE);
        Wire observer = new Wire(server.address().getPort(), "test")) {
      try (Wire wire = new Wire(server.address().getPort(), "test")) {
        assertEquals(0, wire.code(json("{insert: 'c', documents: [{}]}")));
        wire.send(
            wire.encode(
                json(
                    "{aggregate: 'c', cursor: {}, pipeline: [{$set: {a: {$range: [0, 9999]}, b: {$range: [0, 9999]}, c: {$range: [0, 9999]}}}, {$unwind: '$a'}, {$unwind: '$b'}, {$unwind: '$c'}, {$count: 'n'}]}")));
        wire.send(wire.encode(json("{ping: 1}")));
      }
      awaitConnections(observer, count -> count == 1);
    }
  }

  @Test
  void theTimeLimitEndsAWaitForALock() {
    served.collection("locked").insertOne(json("{_id: 'x'}"));
    served.database.transact(
        transaction -> {
          transaction.delete("locked", "x");
          Served.assertCode(
              50,
              () ->
                  served
                      .client
                      .getDatabase("test")
                      .runCommand(
                          json(
                              "{update: 'locked', updates: [{q: {_id: 'x'}, u: {n: 1}}], maxTimeMS: 50}")));
          return true;
        });
  }

  @Test
  void nestedExpressionsAndNumericPathsAreNotExponential() throws IOException {
    BsonValue expression = BsonNull.VALUE;
    BsonValue array = Values.of(1);
    for (int i = 0; i < 70; i++) {
      expression = Values.document("$ifNull", List.of("$none", expression));
      array = Values.of(List.of(Values.document("0", array)));
    }
    served.collection("deep").insertOne(Values.document("a", array));
    BsonDocument filter =
        Values.document("a" + ".0".repeat(100), Values.document("$in", List.of(2, BsonNull.VALUE)));
    try (Wire wire = connect()) {
      assertEquals(
          0,
          wire.code(
              Values.document(
                  "find",
                  "deep",
                  "filter",
                  filter,
                  "projection",
                  Values.document("x", expression, "a.$", 1),
                  "maxTimeMS",
                  60_000)));
    }
  }

  @Test
  void aSearchForARepetitiveStringIsLinear() {
    String search = "{$indexOfCP: ['$s', {$concat: [{$substrBytes: ['$s', 0, 1000000]}, 'b']}]}";
    assertEquals(
        json("{x: -1}"),
        served.collection("c").find().projection(json("{_id: 0, x: " + search + "}")).first());
  }

  @Test
  void theGrowthTestHasAnExampleOfEveryCommandAndOperator() throws IOException {
    Set<String> missing = new TreeSet<>();
    Pattern name = Pattern.compile("\"(\\$[a-z]\\w+)\"|commands\\.define\\(\\s*\"(\\w+)");
    try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
      for (Path file :
          files
              .filter(
                  each ->
                      each.getParent().endsWith("language")
                          || each.toString().endsWith("Commands.java"))
              .toList()) {
        name.matcher(Files.readString(file))
            .results()
            .forEach(found -> missing.add(found.group(found.group(1) == null ? 2 : 1)));
      }
    }
    assertTrue(missing.containsAll(List.of("find", "$group", "$push", "$elemMatch")));
    String examples = GrowthTest.examples();
    missing.removeIf(each -> examples.contains('"' + each + '"'));
    Operators.functions().forEach(missing::remove);
    // These are the prefix of the conversions, and the database of token logins.
    assertEquals(Set.of("$to", "$external"), missing, "add examples to growth.txt");
  }
}
