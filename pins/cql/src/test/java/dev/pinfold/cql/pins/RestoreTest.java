package dev.pinfold.cql.pins;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cassandra.Database;
import dev.pinfold.cassandra.Ring;
import dev.pinfold.cassandra.RingNode;
import dev.pinfold.cql.Configs;
import dev.pinfold.cql.schema.Replication;
import dev.pinfold.cql.schema.Schema;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.Observer;
import dev.pinfold.model.Cid;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.testkit.Invariants;
import dev.pinfold.pins.testkit.Samples;
import dev.pinfold.systems.Poll;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A keyspace comes back from a snapshot of its nodes, as `docs/operations/cql-backups.md`
/// describes it.
@Tag("cassandra")
@Tag("nodes")
@Tag("scylladb")
class RestoreTest {

  private static final Ring RING = Ring.shared(1);
  private static final String KEYSPACE = "restored_" + ProcessHandle.current().pid();
  private static final CqlConfig CONFIG = Configs.of(RING, KEYSPACE);
  private static final PinRules RULES = new PinRules(RetryPolicy.DEFAULT);
  private static final Duration LONG = Duration.ofMinutes(2);
  private static final String TAG = "backup";
  private static final int BATCH = 50;
  private static final int RATE = 1_000_000;

  private static Cql cql() {
    return CqlSessions.open(CONFIG, Observer.NONE);
  }

  private static CqlPinStore open() {
    return CqlPinStore.open(cql(), RULES, Clock.systemUTC(), "test");
  }

  private static void want(CqlPinStore store, int first) {
    Instant now = Instant.now();
    List<Submission> batch =
        IntStream.range(first, first + BATCH)
            .mapToObj(i ->
                Submission.of(
                    new Command.Want(
                        Samples.v1(i),
                        RequestId.of(now.toEpochMilli(), 1 + i % 3, i),
                        true,
                        Samples.some(1, 1),
                        now,
                        Samples.on("a"),
                        null)))
            .toList();
    store.apply(batch).forEach(outcome -> outcome.orThrow());
  }

  /// Takes a snapshot while pins are written.
  ///
  /// @return how many were there before it began
  private static int fillAndSave() throws Exception {
    int written = 0;
    CompletableFuture<String> saved = new CompletableFuture<>();
    int before = 10 * BATCH;
    try (CqlPinStore store = open()) {
      while (!saved.isDone()) {
        want(store, written);
        written += BATCH;
        if (written == before) {
          Thread.startVirtualThread(() -> {
            try {
              saved.complete(RING.node(0).nodetool("snapshot", "-t", TAG, KEYSPACE));
            } catch (IOException | InterruptedException | RuntimeException e) {
              saved.completeExceptionally(e);
            }
          });
        }
      }
      assertTrue(saved.get().contains(TAG), saved.get());
    }
    return before;
  }

  private static void emptyAll() {
    try (CqlSession session = CqlSessions.administration(CONFIG)) {
      session
          .execute(
              SimpleStatement.newInstance(
                  "SELECT table_name FROM system_schema.tables WHERE keyspace_name = ?", KEYSPACE))
          .all()
          .stream()
          .filter(table -> !table.getString(0).contains("$"))
          .forEach(table ->
              session.execute(
                  SimpleStatement.newInstance("TRUNCATE " + KEYSPACE + "." + table.getString(0))
                      .setTimeout(LONG)));
    }
  }

  private static void load() throws IOException, InterruptedException {
    RingNode node = RING.node(0);
    List<Path> tables;
    try (Stream<Path> all = Files.list(node.directory().resolve("data").resolve(KEYSPACE))) {
      tables = all.toList();
    }
    for (Path table : tables) {
      Path snapshot = table.resolve("snapshots").resolve(TAG);
      if (hasSstables(snapshot)) {
        String name = table.getFileName().toString().split("-", -1)[0];
        if (Database.CASSANDRA.isSelected()) {
          node.nodetool("import", "--copy-data", KEYSPACE, name, snapshot.toString());
        } else if (!name.contains("$")) {
          upload(snapshot, table.resolve("upload"));
          node.nodetool("refresh", KEYSPACE, name, "--load-and-stream");
        }
      }
    }
  }

  private static void upload(Path snapshot, Path upload) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(snapshot, "*-big-*")) {
      for (Path file : files) {
        Files.copy(file, upload.resolve(file.getFileName()));
      }
    }
  }

  private static boolean hasSstables(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.anyMatch(file -> file.toString().endsWith(".db"));
    }
  }

  private static List<Check.Finding> check(CqlPinStore store, boolean repair) {
    List<Check.Finding> found = new ArrayList<>();
    assertTrue(store.check().run(0, RATE, repair, found::add, _ -> {}).counted());
    return found;
  }

  /// The snapshot contains a writer with open changes. Their number, and thus the duration of their
  /// recovery, depends on the time between the snapshots of two tables.
  private static void awaitRecovery(CqlPinStore store) {
    long now = System.currentTimeMillis() * 1_000;
    Poll.every(200, Duration.ofMinutes(4))
        .until("the writer is recovered", () -> store.changeHistory().settled() > now);
    store.awaitSettled();
  }

  private static void isWhole(CqlPinStore store, int pins) {
    assertEquals(List.of(), check(store, false));
    for (int i = 0; i < pins; i++) {
      Cid cid = Samples.v1(i);
      assertNotNull(store.pin(cid), "pin " + i);
    }
    Invariants.check(store);
  }

  @Test
  void aSnapshotOfABusyKeyspaceIsWholeAfterACheck() throws Exception {
    Schema.apply(CONFIG, new Replication(Map.of(RING.dataCentre(), 1)));
    int pins = fillAndSave();
    emptyAll();
    load();
    try (CqlPinStore store = open()) {
      awaitRecovery(store);
      check(store, true);
      isWhole(store, pins);
    }

    // Once more, but somebody starts a server too early.
    emptyAll();
    open().close();
    load();
    assertEquals(
        "store_pins_misplaced",
        assertThrows(ProblemException.class, RestoreTest::open).problem().code());
    try (CqlPinStore store =
        CqlPinStore.openToCheck(cql(), RULES, Clock.systemUTC(), "pinfold cql check")) {
      awaitRecovery(store);
      assertTrue(check(store, true).stream().anyMatch(one -> one.code().equals("misplaced")));
      isWhole(store, pins);
    }
    open().close();
  }
}
