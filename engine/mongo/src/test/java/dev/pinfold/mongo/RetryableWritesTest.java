package dev.pinfold.mongo;

import static dev.pinfold.mongo.Served.json;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.documents.Database;
import dev.pinfold.mongo.access.Login;
import dev.pinfold.mongo.access.Users;
import dev.pinfold.mongo.commands.Commands;
import dev.pinfold.mongo.commands.Exchange;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Values;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RetryableWritesTest {
  private static final String INCREMENT = "findAndModify: 'c', update: {$inc: {n: 1}}, new: true";

  @TempDir Path directory;

  private Database database;
  private Commands commands;
  private Login login;

  @BeforeEach
  void start() {
    open();
    run("insert: 'c', documents: [{_id: 1, n: 0, list: [1, 2, 3]}, {_id: 2, n: 0}]");
  }

  private void open() {
    database = Database.open(directory);
    Users users = new Users(database, null);
    commands = new Commands(database, users, Map.of(), () -> 0, Clock.systemUTC());
    login = new Login(users, _ -> null);
  }

  @AfterEach
  void stop() {
    commands.close();
    database.close();
  }

  private void restart() {
    stop();
    open();
  }

  private BsonDocument run(String fields) {
    BsonDocument response =
        commands.answer(
            json("{" + fields + ", $db: 'test'}"),
            login,
            new Exchange(commands.memoryBudget(null), () -> false));
    response.remove("operationTime");
    return response;
  }

  private BsonDocument write(String fields, int number) {
    return run(
        fields
            + ", lsid: {id: UUID('00000000-0000-4000-8000-000000000001')}, txnNumber: "
            + number);
  }

  private BsonValue documents() {
    return run("find: 'c', sort: {_id: 1}").getDocument("cursor").getArray("firstBatch");
  }

  private static void assertFails(Code code, BsonDocument response) {
    assertEquals(Values.of(code.number()), response.get("code"), response::toJson);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "insert: 'c', documents: [{n: 1}]",
        "insert: 'c', documents: [{_id: 3}, {_id: 4}]",
        "update: 'c', updates: [{q: {n: 0}, u: {$inc: {n: 1}}}]",
        "update: 'c', updates: [{q: {_id: 1}, u: {n: 5}}]",
        "update: 'c', updates: [{q: {n: 7}, u: {$inc: {n: 1}}, upsert: true}]",
        "delete: 'c', deletes: [{q: {}, limit: 1}]",
        INCREMENT,
        INCREMENT + ", query: {n: 7}, upsert: true",
        INCREMENT + ", query: {_id: 1}, fields: {list: {$slice: [1, 2]}}",
        "findAndModify: 'c', update: {$inc: {n: 1}}, query: {n: 7}, upsert: true",
        "findAndModify: 'c', remove: true"
      })
  void retry_singleCommitAfterRestart_returnsTheFirstResponse(String command) {
    BsonDocument first = write(command, 1);
    assertEquals(1, first.getNumber("ok").intValue(), first::toJson);
    BsonValue written = documents();

    restart();

    assertEquals(first, write(command, 1));
    assertEquals(written, documents());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "insert: 'c', documents: [{_id: 3}, {_id: 1}, {_id: 4}], ordered: false",
        "update: 'c', updates: [{q: {}, u: {$inc: {n: 1}}, multi: true}]",
        "update: 'c', updates: [{q: {_id: 1}, u: {$inc: {n: 1}}}, {q: {_id: 2}, u: {n: 5}}]",
        "delete: 'c', deletes: [{q: {}, limit: 0}]",
        "delete: 'c', deletes: [{q: {_id: 7}, limit: 1}, {q: {}, limit: 1}]",
        "findAndModify: 'c', update: [{$set: {large: {$range: [0, 10000]}}}], new: true"
      })
  void retry_batchOrLargeResponseAfterRestart_failsWithoutWriting(String command) {
    BsonDocument first = write(command, 1);
    assertEquals(first, write(command, 1));
    BsonValue written = documents();

    restart();

    assertFails(Code.INCOMPLETE_TRANSACTION_HISTORY, write(command, 1));
    assertEquals(written, documents());
  }

  @Test
  void retry_afterALaterWrite_isTooOld() {
    write(INCREMENT, 1);
    restart();

    assertEquals(2, write(INCREMENT, 2).getDocument("value").getInt32("n").getValue());
    assertFails(Code.TRANSACTION_TOO_OLD, write(INCREMENT, 1));
  }
}
