package dev.pinfold.mongo.language;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.CommandException;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.SpillFiles;
import dev.pinfold.mongo.values.Values;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Sorts, groups and facets give the same results in a small budget as in a large one.
final class SpillingTest {
  private static final int DOCUMENTS = 12_000;
  private static final int DISK_BYTES = 256 << 20;
  private static final List<BsonDocument> ALL = documents();

  private final MemoryPool small = new MemoryPool(2 << 20);
  private final MemoryPool disk = new MemoryPool(DISK_BYTES);
  private final MemoryBudget memory = new MemoryBudget(small, "a", new SpillFiles(() -> disk, "a"));
  private long read;

  private static List<BsonDocument> documents() {
    Random random = new Random(1);
    return IntStream.range(0, DOCUMENTS)
        .mapToObj(
            id -> {
              int number = random.nextInt(4_000) - 2_000;
              return Values.document(
                  "_id",
                  id,
                  "k",
                  List.of(number, (long) number, number / 2.0, "é" + number, BsonNull.VALUE)
                      .get(random.nextInt(5)),
                  "a",
                  List.of(random.nextInt(9), random.nextInt(9)),
                  "d",
                  random.nextDouble(),
                  "s",
                  id % 7 == 0 ? null : "x".repeat(id % 3_000 == 1 ? 40_000 : 20));
            })
        .toList();
  }

  private Stream<BsonDocument> run(String stages, MemoryBudget budget) {
    return new Pipeline(
            Context.of(Collation.SIMPLE, new BsonDocument(), Instant.EPOCH, budget),
            (_, selection) ->
                selection.among(
                    (selection.sort() == null ? ALL.reversed() : ALL)
                        .stream().filter(_ -> ++read > 0)))
        .run("c", BsonArray.parse("[" + stages + "]"));
  }

  private List<BsonDocument> inMemory(String stages) {
    try (MemoryBudget large = new MemoryBudget(new MemoryPool(1L << 30), "a")) {
      large.files().forbid();
      return run(stages, large).toList();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{$sort: {k: 1}}",
        "{$sort: {a: -1, k: -1}}",
        "{$sort: {s: -1}}, {$skip: 7000}, {$limit: 3000}",
        "{$group: {_id: '$k', n: {$sum: 1}, d: {$avg: '$d'}}}",
        "{$group: {_id: {$mod: ['$_id', 500]}, all: {$push: '$$ROOT'}, f: {$first: '$s'}, l: {$last: '$s'}}}",
        "{$group: {_id: '$_id', s: {$addToSet: '$s'}}}, {$unwind: '$s'}, {$sort: {s: 1}}"
      })
  void spillingDoesNotChangeResults(String stages) {
    List<BsonDocument> expected = inMemory(stages);
    try (Stream<BsonDocument> results = run(stages, memory)) {
      assertTrue(disk.reserved() > 0);
      assertEquals(expected, results.toList());
    }
    assertEquals(0, disk.reserved());
    assertEquals(0, memory.held());
  }

  @Test
  void windowFieldsSpillAndKeepOnlyTheCompiledStage() {
    String stage =
        "{$setWindowFields: {sortBy: {k: 1}, output: {r: {$rank: {}}, all: {$sum: '$d'}, near: {$max: '$d', window: {documents: [-9, 9]}}}}}";
    run("{$match: {_id: -1}}, " + stage, memory).close();
    long compiled = memory.held();
    memory.close();
    try (Stream<BsonDocument> results = run(stage, memory)) {
      assertTrue(disk.reserved() > 0);
      assertEquals(inMemory(stage), results.toList());
    }
    assertEquals(0, disk.reserved());
    assertEquals(compiled, memory.held());
  }

  @Test
  void filesAreRemovedWithTheStreamOrTheBudget() throws IOException {
    long before = openFiles();
    try (Stream<BsonDocument> results = run("{$sort: {k: 1}}, {$unwind: '$a'}", memory)) {
      assertTrue(results.findFirst().isPresent());
      assertEquals(before + 1, openFiles());
    }
    assertEquals(before, openFiles());
    Operation cancelled =
        new Operation() {
          @Override
          public RuntimeException cancellation() {
            return disk.reserved() > 0 ? Code.MAX_TIME_M_S_EXPIRED.of("cancelled") : null;
          }
        };
    assertCode(
        Code.MAX_TIME_M_S_EXPIRED, () -> cancelled.run(() -> run("{$sort: {k: 1}}", memory)));
    memory.close();
    assertEquals(before, openFiles());
    assertEquals(0, disk.reserved());
  }

  /// Counts the open temporary files that have no name, and so cannot outlive the process.
  private static long openFiles() throws IOException {
    long count = 0;
    try (DirectoryStream<Path> all = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
      for (Path each : all) {
        try {
          count +=
              Files.readSymbolicLink(each).toString().matches(".*pinfold-temp-.*-spill.*deleted.")
                  ? 1
                  : 0;
        } catch (NoSuchFileException _) {
          // Another thread has closed the file.
        }
      }
    }
    return count;
  }

  @Test
  void diskUseIsLimitedAndCanBeForbidden() {
    disk.charge("other", DISK_BYTES);
    assertCode(Code.OUT_OF_DISK_SPACE, () -> run("{$sort: {k: 1}}", memory));
    memory.close();
    memory.files().forbid();
    for (String stage :
        List.of("{$sort: {k: 1}}", "{$group: {_id: '$_id', a: {$push: '$$ROOT'}}}")) {
      assertCode(Code.QUERY_EXCEEDED_MEMORY_LIMIT_NO_DISK_USE_ALLOWED, () -> run(stage, memory));
      memory.close();
    }
    assertEquals(3, run("{$sort: {k: 1}}, {$limit: 3}", memory).toList().size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{$sort: {k: -1}},", "{$set: {x: 1}},"})
  void facetsStreamWithoutTheDisk(String before) {
    memory.files().forbid();
    for (String branch :
        List.of(
            "{$skip: 20}, {$limit: 10}",
            "{$match: {s: /x/}}, {$limit: 9}, {$skip: 3}, {$project: {k: 1}}",
            "{$unwind: '$a'}, {$sortByCount: '$a'}",
            "{$sort: {d: 1}}, {$limit: 2}",
            "{$limit: 2}, {$unionWith: {coll: 'c', pipeline: [{$limit: 1}]}}")) {
      if (before.contains("$sort") && branch.startsWith("{$sort")) {
        continue;
      }
      assertEquals(
          List.of(
              Values.document(
                  "n", List.of(Values.document("n", DOCUMENTS)), "x", inMemory(before + branch))),
          run(before + "{$facet: {n: [{$count: 'n'}], x: [" + branch + "]}}", memory).toList());
      memory.close();
    }
  }

  @Test
  void facetsStopReadingAtTheirLimits() {
    assertEquals(
        1, run("{$facet: {a: [{$limit: 2}], b: [{$skip: 3}, {$limit: 2}]}}", memory).count());
    assertEquals(5, read);
  }

  private static void assertCode(Code code, Executable work) {
    assertEquals(code, assertThrows(CommandException.class, work).code());
  }
}
