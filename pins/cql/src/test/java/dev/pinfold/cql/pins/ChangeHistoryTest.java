package dev.pinfold.cql.pins;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.records.RoutineWrites;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.state.BackupLines;
import dev.pinfold.pins.state.StateImport;
import dev.pinfold.pins.testkit.Samples;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The history has each state that a reader saw at the time, also with ScyllaDB's behaviour.
@Tag("cassandra")
@Tag("contracts")
@Tag("scylladb")
class ChangeHistoryTest {
  private Severed cql;
  private CqlPinStore store;
  private long start;
  private volatile Duration behind = Duration.ZERO;

  @BeforeEach
  void open() {
    Cluster cluster = Cluster.asScylla();
    cluster.clear();
    cql = new Severed(cluster.cql());
    InstantSource clock = () -> Instant.now().minus(behind);
    store =
        CqlPinStore.open(
            cql, new PinRules(RetryPolicy.DEFAULT), clock.withZone(ZoneOffset.UTC), "test");
    start = store.changeHistory().settled();
  }

  @AfterEach
  void close() {
    store.close();
  }

  private List<String> lines(String prefix) {
    store.awaitSettled();
    return linesUpTo(store.changeHistory().settled()).stream()
        .filter(line -> line.startsWith(prefix))
        .toList();
  }

  private List<String> linesUpTo(long target) {
    List<String> lines = new CopyOnWriteArrayList<>();
    for (long at = start; at < target; ) {
      at = store.changeHistory().read(KeyRange.ALL, at, target, (line, _) -> lines.add(text(line)));
    }
    return lines;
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

  private void wantWithOperation(int number) {
    PinSpec spec = new PinSpec.Builder().replication(1, 1).build();
    RequestId id = RequestId.of(System.currentTimeMillis(), 1, number);
    Command want =
        new Command.Want(Samples.v1(number), id, true, spec, Instant.EPOCH, Samples.on("a"), null);
    store
        .apply(new Submission(want, new Operation(1, "key " + number, new byte[32]), true))
        .orThrow();
  }

  @Test
  void read_changesWithoutRecordedOperations_findsThemInTheQueue() {
    IntStream.range(0, 5).forEach(this::wantWithOperation);
    store.awaitSettled();
    // The feed rows of release 1.0.0 end after their events.
    for (Row row : cql.rows(cql.prepare("SELECT writer, segment, number FROM feed").bind())) {
      cql.write(
          List.of(
              cql.prepare(
                      "UPDATE feed SET events = 0x0000 WHERE writer = ? AND segment = ? AND number = ?")
                  .bind(row.getInt("writer"), row.getLong("segment"), row.getLong("number"))));
    }
    IntStream.range(5, 8).forEach(this::wantWithOperation);
    assertEquals(8, lines("{\"operation\"").size());
  }

  @Test
  void writePins_singleRequests_readsEachPinOnceInTheOrderOfAScan() {
    int pins = 200;
    IntStream.range(0, pins).forEach(i -> want(Samples.v1(i), 1, "pin " + i));
    IntStream.rangeClosed(2, 9).forEach(owner -> want(Samples.v1(0), owner, "shared"));
    store.awaitSettled();
    long number = store.changeHistory().settled();
    List<String> expected =
        store.images(store.page(null, pins), PinImage.EVENTS_MAX).stream()
            .map(image -> text(BackupLines.pin(image)))
            .toList();
    store.apply(new Command.Release(Samples.v1(1), 1, null, Samples.on("a"), null, null)).orThrow();
    want(Samples.v1(2), 1, "edited later");
    want(Samples.v1(pins), 1, "added later");

    List<String> lines = new ArrayList<>();
    cql.severAfter(pins * 3 / 2);
    store.changeHistory().writePins(KeyRange.ALL, number, line -> lines.add(text(line)));
    cql.severAfter(Long.MAX_VALUE);
    assertIterableEquals(expected, lines);
  }

  @Test
  void read_changeWithEarlierTimeThanItsPredecessor_hasAllEvents() {
    Cid cid = Samples.v1(1);
    for (int owner = 1; owner <= 2; owner++) {
      behind = Duration.ofSeconds(2L * (owner - 1));
      RequestId id = RequestId.of(System.currentTimeMillis(), owner, 1);
      store
          .apply(
              new Command.Want(
                  cid, id, true, Samples.some(1, 1), Instant.EPOCH, Samples.on("a"), null))
          .orThrow();
    }
    behind = Duration.ZERO;
    PinImage image = store.images(List.of(store.pin(cid)), PinImage.EVENTS_MAX).getFirst();
    assertTrue(image.events().getFirst().at().isBefore(image.events().getLast().at()));
    assertEquals(text(BackupLines.pin(image)), lines("{\"pin\"").getLast());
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
  void read_routineWrites_hasOnlyTheFirstOfEachHour() {
    RoutineWrites.run(() -> {
      for (byte value = '1'; value <= '5'; value++) {
        store.registry().put("tokens", "a", new byte[] {value});
      }
    });
    store.registry().put("tokens", "a", new byte[] {'6'});

    List<String> lines = lines("");
    assertEquals(text(BackupLines.record("tokens", "a", new byte[] {'1'})), lines.getFirst());
    assertEquals(text(BackupLines.record("tokens", "a", new byte[] {'6'})), lines.getLast());
    // An hour may have begun meanwhile.
    assertTrue(lines.size() <= 3, lines::toString);
  }

  @Test
  void read_serverFailsAtEachStatement_endsWithTheStoredRecord() {
    store.registry().put("tokens", "a", new byte[] {'1'});
    for (int statements = 0; statements <= 4; statements++) {
      cql.severAfter(statements);
      assertThrows(ProblemException.class, () -> store.registry().remove("tokens", "a"));
      cql.severAfter(Long.MAX_VALUE);
      assertEquals(text(BackupLines.record("tokens", "a", new byte[] {'1'})), lines("").getLast());
    }
  }

  @Test
  void read_insertAnnouncedButNotSent_endsWithoutTheRecord() {
    // The first change also reads the time of the upgrade.
    store.registry().put("tokens", "b", new byte[] {'1'});
    cql.severAfter(3);
    assertThrows(
        ProblemException.class, () -> store.registry().put("tokens", "a", new byte[] {'1'}));
    cql.severAfter(Long.MAX_VALUE);
    assertEquals(text(BackupLines.record("tokens", "a", null)), lines("").getLast());
  }

  @Test
  void read_recordRemovedAfterTheRange_keepsIt() {
    store.registry().put("tokens", "a", new byte[] {'1'});
    store.awaitSettled();
    long target = store.changeHistory().settled();
    store.registry().remove("tokens", "a");
    assertEquals(
        List.of(text(BackupLines.record("tokens", "a", new byte[] {'1'}))), linesUpTo(target));
  }

  @Test
  void read_earlierRemovalCompletesDuringItsRetry_endsWithoutTheRecord() {
    store.registry().put("tokens", "a", new byte[] {'1'});
    short bucket = RecordLayout.of("tokens").place("a").bucket();
    String earlier = "DELETE FROM registry WHERE kind = ? AND bucket = ? AND id = ? IF EXISTS";
    store
        .registry()
        .update(
            "tokens",
            "a",
            before -> {
              if (before != null) {
                store.awaitSettled();
                start = store.changeHistory().settled();
                assertTrue(cql.decide(cql.prepare(earlier).bind("tokens", bucket, "a")).orThrow());
              }
              return null;
            });
    assertEquals(List.of(text(BackupLines.record("tokens", "a", null))), lines(""));
  }

  private void want(Cid cid, int owner, String name) {
    PinSpec spec = new PinSpec.Builder().name(name).replication(1, 1).build();
    RequestId id = RequestId.of(System.currentTimeMillis(), owner, 0);
    store
        .apply(new Command.Want(cid, id, true, spec, Instant.EPOCH, Samples.on("a"), null))
        .orThrow();
  }

  @Test
  void read_pinWithManyRequests_archivesDeltasThatRestoreIt() throws IOException {
    Cid cid = Samples.v1(1);
    IntStream.rangeClosed(1, 20).forEach(owner -> want(cid, owner, "first " + owner));
    store.awaitSettled();
    long exported = store.changeHistory().settled();
    want(cid, 7, "edited");
    want(cid, 21, "added");
    for (int owner : List.of(1, 9)) {
      store.apply(new Command.Release(cid, owner, null, Samples.on("a"), null, null)).orThrow();
    }
    long epoch = store.pin(cid).placements().get("a").epoch();
    store.apply(new Command.Acknowledge(cid, "a", epoch, Observation.PINNED, "", 0)).orThrow();
    List<PinImage> expected = store.images(List.of(store.pin(cid)), 0);
    want(cid, 7, "after the restore point");

    List<String> deltas = lines("{\"delta\"");
    assertEquals(10, deltas.size());
    assertTrue(deltas.stream().noneMatch(line -> line.contains("first 12")));
    StringBuilder backup = new StringBuilder(text(BackupLines.header(Instant.EPOCH, 1)));
    store.changeHistory().writePins(KeyRange.ALL, exported, line -> backup.append(text(line)));
    backup.append(text(BackupLines.trailer(2)));
    // These lines fill a batch, so that the first delta has to read its base from the store.
    IntStream.range(0, 500)
        .forEach(i -> backup.append(text(BackupLines.record("tokens", "t" + i, null))));
    deltas.subList(0, 9).forEach(backup::append);
    close();
    open();
    StateImport.run(
        new ByteArrayInputStream(backup.toString().getBytes(UTF_8)),
        new Backend("cql", store, store.registry()),
        _ -> {});
    assertEquals(expected, store.images(List.of(store.pin(cid)), 0));
  }

  @Test
  void read_olderThanTheRetention_fails() {
    long old = start - TimeUnit.DAYS.toMicros(3);
    assertEquals(
        "changes_gone",
        assertThrows(
                ProblemException.class,
                () -> store.changeHistory().read(KeyRange.ALL, old, old + 1, (_, _) -> {}))
            .problem()
            .code());
  }
}
