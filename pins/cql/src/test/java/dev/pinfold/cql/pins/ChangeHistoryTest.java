package dev.pinfold.cql.pins;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.state.BackupLines;
import dev.pinfold.pins.testkit.Samples;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The history has each state that a reader saw at the time, also with ScyllaDB's behaviour.
@Tag("cassandra")
@Tag("contracts")
class ChangeHistoryTest {
  private Severed cql;
  private CqlPinStore store;
  private long start;

  @BeforeEach
  void open() {
    Cluster cluster = Cluster.asScylla();
    cluster.clear();
    cql = new Severed(cluster.cql());
    store = CqlPinStore.open(cql, new PinRules(RetryPolicy.DEFAULT), Clock.systemUTC(), "test");
    start = store.changeHistory().settled();
  }

  @AfterEach
  void close() {
    store.close();
  }

  private List<String> lines(String prefix) {
    store.awaitSettled();
    List<String> lines = new CopyOnWriteArrayList<>();
    long target = store.changeHistory().settled();
    for (long at = start; at < target; ) {
      at = store.changeHistory().read(at, target, (line, _) -> lines.add(text(line)));
    }
    return lines.stream().filter(line -> line.startsWith(prefix)).toList();
  }

  private static String text(byte[] line) {
    return new String(line, UTF_8);
  }

  @Test
  void read_sharedPinEditedLongBefore_returnsEveryStateAndOperation() {
    Cid cid = Samples.v1(1);
    Random random = new Random(1);
    Set<Integer> owners = new HashSet<>();
    List<String> seen = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      int owner = 1 + random.nextInt(3);
      Command command;
      if (random.nextBoolean() && owners.remove(owner)) {
        command = new Command.Release(cid, owner, null, Samples.on("a"), null, null);
      } else {
        owners.add(owner);
        PinSpec spec = new PinSpec.Builder().name("name " + i).replication(1, 1).build();
        command =
            new Command.Want(
                cid,
                RequestId.of(System.currentTimeMillis(), owner, i),
                true,
                spec,
                Instant.EPOCH,
                Samples.on("a"),
                null);
      }
      store
          .apply(new Submission(command, new Operation(owner, "key " + i, new byte[32]), true))
          .orThrow();
      seen.add(
          text(
              BackupLines.pin(
                  store.images(List.of(store.pin(cid)), PinImage.EVENTS_MAX).getFirst())));
    }
    assertIterableEquals(seen, lines("{\"pin\""));
    assertEquals(40, lines("{\"operation\"").size());
  }

  @Test
  void read_recordChangedAndRemoved_returnsEveryValue() {
    List<byte[]> values = Arrays.asList(new byte[] {'1'}, new byte[] {'2'}, null, new byte[] {'3'});
    values.forEach(value -> store.registry().update("tokens", "a/b", _ -> value));
    store.registry().put("sessions", "omitted", new byte[] {'1'});
    assertEquals(
        values.stream().map(value -> text(BackupLines.record("tokens", "a/b", value))).toList(),
        lines(""));
  }

  @Test
  void read_serverFailsAtEachStatement_endsWithTheStoredRecord() {
    store.registry().put("tokens", "a", new byte[] {'1'});
    for (int statements = 0; statements <= 3; statements++) {
      cql.severAfter(statements);
      assertThrows(ProblemException.class, () -> store.registry().remove("tokens", "a"));
      cql.severAfter(Long.MAX_VALUE);
      assertEquals(text(BackupLines.record("tokens", "a", new byte[] {'1'})), lines("").getLast());
    }
  }

  @Test
  void read_olderThanTheRetention_fails() {
    long old = start - TimeUnit.DAYS.toMicros(3);
    assertEquals(
        "changes_gone",
        assertThrows(
                ProblemException.class, () -> store.changeHistory().read(old, start, (_, _) -> {}))
            .problem()
            .code());
  }
}
