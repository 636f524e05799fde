package dev.pinfold.mongo;

import static dev.pinfold.mongo.Served.json;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

final class KillSessionsTest {
  private static final String SESSION = "{id: UUID('00000000-0000-4000-8000-000000000001')}";
  private static final String OTHER = "{id: UUID('00000000-0000-4000-8000-000000000002')}";
  private static final String INSERT = "insert: 'c', documents: [{_id: 1}], startTransaction: true";
  private static final String COMMIT = "commitTransaction: 1";

  static final String[] KILLS = {
    "killAllSessions: []", "killSessions: [" + SESSION + "]", "endSessions: [" + SESSION + "]"
  };

  private Database database;
  private Commands commands;
  private Login login;

  @BeforeEach
  void startTransaction(@TempDir Path directory) {
    database = Database.open(directory);
    Users users = new Users(database, null);
    commands = new Commands(database, users, Map.of(), () -> 0, Clock.systemUTC());
    login = new Login(users, _ -> null);
    assertSucceeds(run(in(SESSION, INSERT)));
  }

  @AfterEach
  void stop() {
    commands.close();
    database.close();
  }

  @ParameterizedTest
  @FieldSource("KILLS")
  void kill_idleSession_releasesItsWritesAtOnce(String kill) {
    assertSucceeds(run(kill));

    assertSucceeds(run(in(OTHER, INSERT)));
    assertAborted();
  }

  @ParameterizedTest
  @FieldSource("KILLS")
  void kill_duringACommand_abortsTheTransaction(String kill) {
    killDuringARead(kill);

    assertAborted();
  }

  @ParameterizedTest
  @FieldSource("KILLS")
  void sweep_afterAKillDuringACommand_releasesItsWrites(String kill) {
    killDuringARead(kill);

    commands.sweep();

    assertSucceeds(run(in(OTHER, INSERT)));
  }

  /// Kills the session from another thread, while a long read in it checks its connection.
  private void killDuringARead(String kill) {
    AtomicBoolean killed = new AtomicBoolean();
    assertSucceeds(
        run(
            in(SESSION, "find: 'c', filter: {$expr: {$sum: {$range: [0, 100000]}}}"),
            () -> {
              if (!killed.getAndSet(true)) {
                assertSucceeds(CompletableFuture.supplyAsync(() -> run(kill)).join());
              }
              return false;
            }));
    assertTrue(killed.get());
  }

  private void assertAborted() {
    BsonDocument response = run(in(SESSION, COMMIT));
    assertEquals(
        Values.of(Code.NO_SUCH_TRANSACTION.number()), response.get("code"), response::toJson);
  }

  private static void assertSucceeds(BsonDocument response) {
    assertTrue(
        response.getNumber("ok").intValue() == 1 && !response.containsKey("writeErrors"),
        response::toJson);
  }

  private static String in(String session, String fields) {
    return fields + ", lsid: " + session + ", txnNumber: 1, autocommit: false";
  }

  private BsonDocument run(String fields) {
    return run(fields, () -> false);
  }

  private BsonDocument run(String fields, BooleanSupplier isAbandoned) {
    return commands.answer(
        json("{" + fields + ", $db: 'test'}"),
        login,
        new Exchange(commands.memoryBudget(null), isAbandoned));
  }
}
