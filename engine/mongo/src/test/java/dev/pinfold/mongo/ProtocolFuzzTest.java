package dev.pinfold.mongo;

import static dev.pinfold.mongo.Served.json;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.documents.Database;
import dev.pinfold.mongo.access.Login;
import dev.pinfold.mongo.access.Users;
import dev.pinfold.mongo.language.Context;
import dev.pinfold.mongo.language.Pipeline;
import dev.pinfold.mongo.language.Projection;
import dev.pinfold.mongo.language.Update;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.CommandException;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Values;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/// Any bytes from a client give a result or an error with a code, never an internal error.
final class ProtocolFuzzTest {
  private static final BsonDocument DOCUMENT =
      BsonDocument.parse(
          "{_id: 1, n: 1.5, s: 'aä', a: [1, [2], {x: 3}], d: {e: null}, t: ISODate('2026-01-31T10:00:00Z')}");

  private static MemoryBudget memory() {
    return new MemoryBudget(new MemoryPool(16 << 20), "");
  }

  private static void assertNoInternalError(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException e) {
      if (CommandException.of(e).code() == Code.INTERNAL_ERROR) {
        throw e;
      }
    }
  }

  @FuzzTest
  void message(byte[] body) {
    for (int opcode : List.of(2_004, 2_013)) {
      Message message =
          new Message(
              ByteBuffer.allocate(Message.HEADER_BYTES + Integer.BYTES + body.length)
                  .order(ByteOrder.LITTLE_ENDIAN)
                  .putInt(12, opcode)
                  .put(Message.HEADER_BYTES, body));
      assertNoInternalError(
          () -> {
            message.heapBytes();
            message.answer(message.command(), memory());
          });
    }
  }

  /// Reads the input as JSON, and uses it in every position of the query language.
  @FuzzTest
  void language(byte[] json) {
    BsonDocument given;
    try {
      given = BsonDocument.parse(new String(json, UTF_8));
    } catch (RuntimeException | StackOverflowError _) {
      return; // The JSON parser is not part of the server.
    }
    Context context = Context.of(Collation.SIMPLE, new BsonDocument(), Instant.EPOCH, memory());
    Pipeline pipeline =
        new Pipeline(context, (_, selection) -> selection.among(Stream.of(DOCUMENT)));
    assertNoInternalError(
        () -> {
          Values.size(given);
          for (BsonDocument stage :
              List.of(
                  given,
                  Values.document("$match", given),
                  Values.document("$sort", given),
                  Values.document("$set", Values.document("x", given)))) {
            assertNoInternalError(() -> pipeline.run("c", List.of(stage)).forEach(Values::size));
          }
          assertNoInternalError(
              () ->
                  Values.size(
                      Projection.of(given, Values.document("a", 1), context).apply(DOCUMENT)));
          assertNoInternalError(
              () ->
                  new Update(given, Values.document("a", 1), new BsonArray(), context)
                      .apply(DOCUMENT));
          assertNoInternalError(() -> Collation.parse(given));
        });
  }

  @FuzzTest
  void login(byte[] payload) {
    assertNoInternalError(
        () -> {
          Login login = new Login(users, _ -> null);
          Fields command =
              new Fields("sasl", Values.document("mechanism", "SCRAM-SHA-256", "payload", payload));
          login.start(command);
          login.proceed(command);
        });
  }

  private static Database database;
  private static Users users;

  @BeforeAll
  static void open(@TempDir Path directory) {
    database = Database.open(directory);
    users = new Users(database, "password");
  }

  @AfterAll
  static void close() {
    database.close();
  }
}
