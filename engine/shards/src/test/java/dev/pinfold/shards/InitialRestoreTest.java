package dev.pinfold.shards;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.shards.router.InitialRestore;
import dev.pinfold.shards.router.ScheduledRestore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A cluster that is bootstrapped for a restore.
@Tag("shards")
class InitialRestoreTest {
  private static final byte[] EMPTY = "{}".getBytes(UTF_8);

  @TempDir Path directory;

  @Test
  void run_afterARestartAndOverlappingAttempts_keepsOnlyTheLastAttempt() throws IOException {
    try (TestNode node = new TestNode(directory, 1, InitialRestore.SCHEDULED)) {
      assertRejectsRequests(node.cluster().database());
      assertThrows(
          IllegalStateException.class,
          () ->
              node.cluster()
                  .scheduledRestore()
                  .run(
                      "2h",
                      into -> {
                        write(into, "failed", "a");
                        throw new IllegalStateException("the archive is unavailable");
                      }));
    }
    try (TestNode node = new TestNode(directory, 1)) {
      ScheduledRestore restore = node.cluster().scheduledRestore();
      Database database = node.cluster().database();
      assertRejectsRequests(database);
      assertNotNull(node.unready());
      assertCode(
          "restore_concurrent",
          () ->
              restore.run(
                  "2h",
                  deposed -> {
                    write(deposed, "orders", "early");
                    restore.run("2h", into -> write(into, "orders", "restored"));
                    return write(deposed, "orders", "late");
                  }));
      restore.run("2h", into -> write(into, "repeated", "a"));

      assertEquals(List.of("orders"), database.collections());
      assertEquals(1, database.collection("orders").count());
      assertNotNull(database.collection("orders").get("restored"));
      assertEquals(Instant.EPOCH, restore.restoredFor("2h"));
      assertNull(restore.restoredFor("3h"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void run_operatorTakesOver_stopsPermanently(boolean givesUp) throws IOException {
    try (TestNode node = new TestNode(directory, 1, InitialRestore.SCHEDULED)) {
      Cluster cluster = node.cluster();
      assertCode(
          "restore_concurrent",
          () ->
              cluster
                  .scheduledRestore()
                  .run(
                      "",
                      into -> {
                        write(into, "partial", "a");
                        if (givesUp) {
                          assertTrue(cluster.acceptPartial());
                        } else {
                          cluster.fill(false, manual -> write(manual, "manual", "a"));
                        }
                        return write(into, "late", "a");
                      }));
      cluster.scheduledRestore().run("", into -> write(into, "repeated", "a"));
      assertEquals(List.of(givesUp ? "partial" : "manual"), cluster.database().collections());
    }
  }

  @Test
  void request_restoreIsAwaited_isRejectedUntilItIsGivenUp() throws IOException {
    try (TestNode node = new TestNode(directory, 1, InitialRestore.AWAITED);
        Cluster cluster = node.connect()) {
      assertRejectsRequests(cluster.database());
      assertTrue(cluster.acceptPartial());
      assertEquals(List.of(), node.database().collections());
      assertFalse(cluster.acceptPartial());
    }
  }

  private static Instant write(Database database, String collection, String id) {
    database.collection(collection).put(id, EMPTY);
    return Instant.EPOCH;
  }

  private static void assertRejectsRequests(Database database) {
    assertCode("restore_unfinished", database::collections);
    assertCode("restore_unfinished", () -> database.collectionNumber("orders"));
    assertCode("restore_unfinished", () -> database.collection("orders").count());
    assertCode("restore_unfinished", () -> write(database, "orders", "client"));
  }

  private static void assertCode(String code, Executable call) {
    assertEquals(code, assertThrows(ProblemException.class, call).problem().code());
  }
}
