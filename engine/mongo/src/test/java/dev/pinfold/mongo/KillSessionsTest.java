package dev.pinfold.mongo;

import static dev.pinfold.mongo.Served.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.documents.Database;
import dev.pinfold.mongo.access.Account;
import dev.pinfold.mongo.access.Login;
import dev.pinfold.mongo.access.Users;
import dev.pinfold.mongo.commands.Commands;
import dev.pinfold.mongo.commands.Exchange;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Values;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

final class KillSessionsTest {
  private static final String SESSION = "{id: UUID('00000000-0000-4000-8000-000000000001')}";
  private static final String OTHER = "{id: UUID('00000000-0000-4000-8000-000000000002')}";
  private static final String INSERT = "insert: 'c', documents: [{_id: 1}], startTransaction: true";
  private static final String COMMIT = "commitTransaction: 1";

  static final String[] KILLS = {
    "killAllSessions: []",
    "killAllSessions: [{user: 'alice', db: 'admin'}]",
    "killSessions: []",
    "killSessions: [" + SESSION + "]",
    "endSessions: [" + SESSION + "]"
  };

  private Database database;
  private Users users;
  private Commands commands;
  private Login login;

  @BeforeEach
  void startTransaction(@TempDir Path directory) {
    database = Database.open(directory);
    users = new Users(database, "password");
    commands = new Commands(database, users, Map.of(), () -> 0, Clock.systemUTC());
    logIn("alice");
    assertSucceeds(run(in(SESSION, INSERT)));
  }

  private void logIn(String user) {
    login = new Login(users, Account::root);
    String token = Base64.getEncoder().encodeToString(user.getBytes(UTF_8));
    assertSucceeds(run("saslStart: 1, mechanism: 'PLAIN', payload: BinData(0, '" + token + "')"));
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

  @ParameterizedTest
  @ValueSource(
      strings = {
        "killAllSessions: [{user: 'bob', db: 'admin'}]",
        "killSessions: []",
        "killSessions: [" + SESSION + "]"
      })
  void kill_sessionsOfAnotherUser_keepsTheTransaction(String kill) {
    logIn("bob");
    assertSucceeds(run(kill));

    logIn("alice");
    assertSucceeds(run(in(SESSION, COMMIT)));
  }

  @Test
  void endSessions_emptyList_keepsTheTransaction() {
    assertSucceeds(run("endSessions: []"));

    assertSucceeds(run(in(SESSION, COMMIT)));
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
