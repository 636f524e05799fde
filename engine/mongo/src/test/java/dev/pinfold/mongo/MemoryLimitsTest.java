package dev.pinfold.mongo;

import static dev.pinfold.mongo.Served.assertCode;
import static dev.pinfold.mongo.Served.json;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.mongodb.client.MongoDatabase;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Operation;
import dev.pinfold.mongo.language.Context;
import dev.pinfold.mongo.language.Pipeline;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.CommandException;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Values;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Requests that would exhaust the heap or the stack are refused, and their memory is returned.
final class MemoryLimitsTest {
  private static final int POOL_BYTES = 4 << 20;
  private static Served served;
  private final MemoryPool pool = new MemoryPool(POOL_BYTES);

  @BeforeAll
  static void start(@TempDir Path directory) {
    served = new Served(directory, Served.HERE);
    served.collection("c").insertOne(json("{a: 1}"));
  }

  @AfterAll
  static void stop() {
    served.close();
  }

  /// Runs stages on 20 documents within the small pool. `@` is an array that takes a quarter of it.
  private long run(String stages) {
    try (MemoryBudget memory = new MemoryBudget(pool, "alice")) {
      Context context = Context.of(Collation.SIMPLE, new BsonDocument(), Instant.EPOCH, memory);
      return new Pipeline(
              context,
              (_, selection) ->
                  selection.among(IntStream.range(0, 20).mapToObj(id -> json("{_id: " + id + "}"))))
          .run("c", BsonArray.parse("[" + stages.replace("@", "{$range: [0, 20000]}") + "]"))
          .mapToLong(_ -> 1)
          .sum();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{$project: {r: {$size: {$setUnion: [@, @, @, @]}}}}",
        "{$project: {a: @, b: @, c: @, d: @}}",
        "{$project: {r: {$let: {vars: {a: @, b: @, c: @, d: @}, in: 1}}}}",
        "{$project: {r: {$size: {$map: {input: [1, 2, 3, 4], in: @}}}}}",
        "{$set: {a: @}}, {$set: {b: @}}, {$set: {c: @}}, {$set: {d: @}}",
        "{$group: {_id: 1, a: {$push: @}}}",
        "{$lookup: {from: 'c', as: 'o', let: {a: @, b: @, c: @, d: @}, pipeline: []}}",
        "{$match: {a: {$in: [/a{1000}b{1000}/, /c{1000}d{1000}/, /e{1000}f{1000}/]}}}"
      })
  void intermediateResultsCountAgainstTheBudget(String stages) {
    assertEquals(
        Code.EXCEEDED_MEMORY_LIMIT, assertThrows(CommandException.class, () -> run(stages)).code());
    assertTrue(new MemoryBudget(pool, "alice").tryReserve(POOL_BYTES / 4 * 3));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{$set: {a: @}}",
        "{$set: {a: {$map: {input: [1, 2, 3, 4], in: {$size: @}}}}}",
        "{$set: {a: {$reduce: {input: [1, 2, 3, 4], initialValue: 0, in: @}}}}",
        "{$match: {$expr: @}}"
      })
  void resultsThatAreNoLongerNeededAreReleased(String stages) {
    assertEquals(20, run(stages));
  }

  @Test
  void oneUserCannotTakeTheWholePool() {
    MemoryBudget alice = new MemoryBudget(pool, "alice");
    assertTrue(alice.tryReserve(POOL_BYTES / 4 * 3));
    assertFalse(new MemoryBudget(pool, "alice").tryReserve(POOL_BYTES / 8));
    assertTrue(new MemoryBudget(pool, "bob").tryReserve(POOL_BYTES / 8));
    MemoryBudget cursor = new MemoryBudget(pool, "alice");
    cursor.reserve(1_000);
    // A running command does not prevent a small cursor, but other cursors do.
    cursor.park(() -> 0);
    assertThrows(CommandException.class, () -> cursor.park(alice::held));
  }

  @Test
  void largeMessagesRunOneAtATime() {
    try (MemoryBudget first = new MemoryBudget(pool, "alice")) {
      first.await(POOL_BYTES / 4, POOL_BYTES, 0, Duration.ZERO);
      Operation expired =
          new Operation() {
            @Override
            public RuntimeException cancellation() {
              return Code.MAX_TIME_M_S_EXPIRED.of("had to wait");
            }
          };
      MemoryBudget second = new MemoryBudget(pool, "alice");
      IntFunction<Code> awaits =
          least ->
              expired.run(
                  () ->
                      assertThrows(
                              CommandException.class,
                              () -> second.await(least, POOL_BYTES, 0, Duration.ofDays(1)))
                          .code());
      assertEquals(Code.MAX_TIME_M_S_EXPIRED, awaits.apply(POOL_BYTES / 4));
      assertEquals(Code.EXCEEDED_MEMORY_LIMIT, awaits.apply(POOL_BYTES));
    }
  }

  @Test
  void idleCursorsAreChargedForTheirNextDocument() {
    BsonDocument large = Values.document("s", "x".repeat(15 << 20));
    served.collection("large").insertMany(List.of(large, Values.copy(large)));
    MongoDatabase database = served.client.getDatabase("test");
    List<BsonValue> ids = new ArrayList<>();
    assertCode(
        146,
        () -> {
          while (ids.size() < Runtime.getRuntime().maxMemory() / (30 << 20)) {
            ids.add(
                database
                    .runCommand(json("{find: 'large', batchSize: 0}"), BsonDocument.class)
                    .getDocument("cursor")
                    .get("id"));
          }
        });
    assertEquals(1, served.collection("c").countDocuments());
    database.runCommand(Values.document("killCursors", "large", "cursors", ids));
    assertEquals(large.get("s"), served.collection("large").find().first().get("s"));
  }

  @Test
  void stalledUploadsDelayNobody() throws IOException {
    List<Socket> stalled = new ArrayList<>();
    try {
      for (int i = 0; i < 20; i++) {
        stalled.add(
            new Socket(served.server.address().getAddress(), served.server.address().getPort()));
        stalled
            .getLast()
            .getOutputStream()
            .write(
                ByteBuffer.allocate(Integer.BYTES)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putInt(16_000_000)
                    .array());
      }
      served.collection("other").insertOne(Values.document("s", "x".repeat(2 << 20)));
      for (Socket socket : stalled) {
        // The insert did not have to wait until the server closed these connections.
        socket.setSoTimeout(1);
        assertThrows(SocketTimeoutException.class, socket.getInputStream()::read);
      }
    } finally {
      for (Socket socket : stalled) {
        socket.close();
      }
    }
  }

  @Test
  void subPipelinesCountTowardsTheStageLimit() {
    assertEquals(3, nested(2, 198).size());
    assertCode(9, () -> nested(3, 198));
    assertEquals(21, nested(20, 20).size());
    assertCode(9, () -> nested(21, 0));
  }

  private static List<BsonDocument> nested(int levels, int stages) {
    List<BsonDocument> pipeline = List.of();
    for (int i = 0; i < levels; i++) {
      pipeline =
          Stream.concat(
                  Stream.of(
                      Values.document(
                          "$unionWith", Values.document("coll", "c", "pipeline", pipeline))),
                  Collections.nCopies(stages, json("{$unwind: '$a'}")).stream())
              .toList();
    }
    return served.collection("c").aggregate(pipeline).into(new ArrayList<>());
  }
}
