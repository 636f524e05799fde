package dev.pinfold.cql.pins;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.Check.Finding;
import dev.pinfold.cql.pins.rows.Columns;
import dev.pinfold.cql.pins.rows.PinRows;
import dev.pinfold.cql.pins.rows.PinRows.RowKey;
import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinDigests;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.testkit.Invariants;
import dev.pinfold.pins.testkit.Samples;
import dev.pinfold.pins.usage.Usage;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The check finds what is wrong and mends what can be mended.
@Tag("cassandra")
@Tag("scylladb")
@Tag("contracts")
class CheckTest {

  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final Allocator ON_A = Samples.on("a");
  private static final Clock CLOCK = Clock.fixed(NOW, ZoneOffset.UTC);
  private static final int RATE = 1_000_000;

  private static Cluster cluster;

  private CqlPinStore store;

  @BeforeAll
  static void connect() {
    cluster = Cluster.one();
  }

  @BeforeEach
  void fill() {
    cluster.clear();
    store = cluster.open(RetryPolicy.DEFAULT, CLOCK);
    for (int i = 0; i < 10; i++) {
      want(Samples.v1(i), 1, i);
      want(Samples.v1(i), 2, 100 + i);
    }
  }

  @AfterEach
  void close() {
    store.close();
  }

  private PinRequest want(Cid cid, int owner, int tie) {
    PinSpec spec =
        Samples.some(1, 1).toBuilder()
            .name("n" + tie)
            .metadata(Map.of("k", "v"))
            .tags(List.of("t"))
            .build();
    RequestId id = RequestId.of(NOW.toEpochMilli(), owner, tie);
    Command.Want want = new Command.Want(cid, id, true, spec, NOW, ON_A, null);
    return Objects.requireNonNull(store.apply(want).orThrow().request());
  }

  private List<Finding> check(boolean repair) {
    List<Finding> findings = new ArrayList<>();
    Check.Report report = store.check().run(0, RATE, repair, findings::add, _ -> {});
    assertEquals(10, report.pins());
    assertTrue(report.counted());
    return findings;
  }

  private static TreeSet<String> codes(List<Finding> findings) {
    TreeSet<String> codes = new TreeSet<>();
    findings.forEach(finding -> codes.add(finding.code()));
    return codes;
  }

  private static void execute(String statement, Object... values) {
    try (Cql cql = cluster.cql()) {
      cql.session().execute(cql.prepare(statement).bind(values));
    }
  }

  @Test
  void whatIsWellIsWell() {
    assertEquals(List.of(), check(false));
  }

  @Test
  void anEntryInASliceThatTheDirectoryLacksIsMissing() {
    execute("TRUNCATE list_slices");
    assertEquals(new TreeSet<>(List.of("entry_missing")), codes(check(false)));
  }

  @Test
  void aConsistentKeyspaceIsCheckedWithoutPointReadsOfEntries() {
    Set<String> read = ConcurrentHashMap.newKeySet();
    store.close();
    InvocationHandler recorder =
        (_, method, arguments) -> {
          if (method.getName().equals("all")) {
            for (Object statement : (List<?>) arguments[0]) {
              read.add(((BoundStatement) statement).getPreparedStatement().getQuery());
            }
          }
          return method.invoke(cluster.shared(), arguments);
        };
    Cql recording =
        (Cql)
            Proxy.newProxyInstance(
                Cql.class.getClassLoader(), new Class<?>[] {Cql.class}, recorder);
    store = CqlPinStore.open(recording, new PinRules(RetryPolicy.DEFAULT), CLOCK, "test");
    read.clear();
    assertEquals(List.of(), check(false));
    assertEquals(
        List.of(),
        read.stream().filter(text -> text.matches("(?s).*FROM (pins|requests_by).*")).toList());
  }

  @Test
  void entriesThatAreMissingArePut() {
    execute("TRUNCATE requests_by_owner");
    execute("TRUNCATE pins_by_peer");
    assertEquals(List.of(), store.requests(RequestQuery.of(1), 100, null).requests());
    assertEquals(new TreeSet<>(List.of("entry_missing")), codes(check(true)));
    assertEquals(10, store.requests(RequestQuery.of(1), 100, null).requests().size());
    assertEquals(List.of(), check(false));
    Invariants.check(store);
  }

  /// As after an upgrade from a version without these lists.
  @Test
  void listsByTagAreFilledOnce() {
    execute("UPDATE facts SET value = 0x00 WHERE name = 'lists' IF EXISTS");
    store.close();
    store = cluster.open(RetryPolicy.DEFAULT, CLOCK);
    execute("TRUNCATE requests_by_owner");
    // By owner, status, name and metadata: others were never there.
    assertEquals(80, check(true).size());
    RequestQuery tagged = RequestQuery.of(1).withTags(Set.of("t"));
    assertEquals(10, store.requests(tagged, 100, null).requests().size());
    assertEquals(List.of(), check(false));
    execute("TRUNCATE requests_by_owner");
    assertEquals(100, check(true).size());
  }

  /// As after an upgrade from a version without the index by peer.
  @Test
  void placementsAreScannedUntilARepairHasIndexedThem() {
    store.close();
    execute("DELETE FROM facts WHERE name = 'placements' IF EXISTS");
    Set<Cid> all = IntStream.range(0, 10).mapToObj(Samples::v1).collect(Collectors.toSet());
    all.forEach(CheckTest::deletePlacementRow);
    store = cluster.open(RetryPolicy.DEFAULT, CLOCK);
    assertEquals(all, placed());
    assertEquals(List.of(), check(false));

    assertEquals(List.of(), check(true));
    assertEquals(all, placed());
    want(Samples.v1(4), 3, 400);
    deletePlacementRow(Samples.v1(4));
    assertEquals(9, placed().size(), "the index serves the listing now");
    assertEquals(
        List.of(new Finding("entry_missing", Samples.v1(4), "placements of a", false)),
        check(false));
  }

  private Set<Cid> placed() {
    return Set.copyOf(Invariants.placed(store, "a", PinDigests.allBuckets(), 4));
  }

  /// Deletes a row without shadowing a repair, whose timestamp is the pin's last change.
  private static void deletePlacementRow(Cid cid) {
    long bucket = PinDigests.bucket(cid);
    try (Cql cql = cluster.cql()) {
      Row pin =
          cql.one(
              cql.prepare("SELECT version FROM pins WHERE slot = ? AND cid = ? AND part = 0")
                  .bind(Slots.open(cql).of(cid), ByteBuffer.wrap(cid.bytes())));
      execute(
          "DELETE FROM pins_by_peer USING TIMESTAMP ? WHERE peer = 'a' AND lane = 8 AND slice = ?"
              + " AND position = ? AND cid = ?",
          Objects.requireNonNull(pin).getLong(0) - 1,
          bucket,
          bucket,
          ByteBuffer.wrap(cid.bytes()));
    }
  }

  /// As after an upgrade from a version without usage counters, and a removal before the repair.
  @Test
  void usageIsCountedByARepair() {
    want(Samples.v1(0), 3, 300);
    long epoch = Objects.requireNonNull(store.pin(Samples.v1(0))).placements().get("a").epoch();
    store
        .apply(
            new Command.Acknowledge(Samples.v1(0), "a", epoch, Command.Observation.PINNED, "", 500))
        .orThrow();
    store.close();
    execute("DELETE FROM facts WHERE name = 'usage' IF EXISTS");
    try (Cql cql = cluster.cql()) {
      // With the timestamp of the last write, so that later writes are not shadowed.
      for (String subject : List.of("bytes", "usage/1", "usage/2", "usage/3")) {
        String read = "SELECT WRITETIME(upto) FROM pin_counts WHERE subject = ?";
        long stamp = Objects.requireNonNull(cql.one(cql.prepare(read).bind(subject))).getLong(0);
        execute("DELETE FROM pin_counts USING TIMESTAMP ? WHERE subject = ?", stamp, subject);
      }
    }
    store = cluster.open(RetryPolicy.DEFAULT, CLOCK);
    assertEquals(0, store.usage().totalBytes());
    store.apply(new Command.Release(Samples.v1(0), 3, null, ON_A, null, null)).orThrow();
    store.awaitSettled();
    assertEquals(List.of(), check(false));
    assertFalse(store.usage().isComplete());

    assertEquals(List.of(), check(true));
    assertTrue(store.usage().isComplete());
    assertEquals(new Usage(10, 500), store.usage().of(1));
    assertEquals(Usage.ZERO, store.usage().read(3, LocalDate.MAX, LocalDate.MIN).current());
    Invariants.checkUsage(store);
  }

  @Test
  void countsThatAreWrongAreCorrected() {
    execute("DELETE FROM pin_counts WHERE subject = 'owner/1'");
    execute(
        "INSERT INTO pin_counts (subject, writer, counts, upto, beyond, missing)"
            + " VALUES ('pins', 900, ?, 0, {}, {})",
        List.of(7L));
    assertEquals(17, store.pinCount());
    assertEquals(
        Set.of("pins: 17 counted, 10 found"),
        check(true).stream().map(Finding::details).collect(Collectors.toSet()));
    assertEquals(10, store.pinCount());
    assertEquals(List.of(), check(false));
  }

  @Test
  void requestsWithoutAPinGo() {
    RequestId id = RequestId.of(1, 3, 3);
    Cid cid = Samples.v1(0);
    try (Cql cql = cluster.cql()) {
      PinRows rows = new PinRows(cql, Slots.open(cql));
      PinRequest orphan = want(Samples.v1(1), 1, 1);
      cql.decide(rows.insert(cid, RowKey.request(id), Columns.of(orphan), 0));
    }
    assertEquals(new TreeSet<>(List.of("request_without_pin")), codes(check(true)));
    assertEquals(List.of(), check(false));
  }

  /// As after a backup was loaded into a keyspace on which a server had started.
  @Test
  void pinsOfAnotherKeyAreRefusedAndMoved() {
    PinRequest first = want(Samples.v1(3), 3, 7);
    List<PinEvent> events = store.events(Samples.v1(5), 10);
    store.close();
    execute(
        "UPDATE facts SET value = ? WHERE name = 'slots' IF EXISTS",
        ByteBuffer.allocate(16).putLong(NOW.toEpochMilli()).putLong(System.nanoTime()).flip());
    ProblemException refused =
        assertThrows(ProblemException.class, () -> cluster.open(RetryPolicy.DEFAULT, CLOCK));
    assertEquals("store_pins_misplaced", refused.problem().code());
    assertTrue(refused.problem().message().contains("pinfold cql check --repair"));

    store =
        CqlPinStore.openToCheck(cluster.cql(), new PinRules(RetryPolicy.DEFAULT), CLOCK, "test");
    List<Finding> found = new ArrayList<>();
    store.check().run(0, RATE, false, found::add, _ -> {});
    assertEquals(10, found.stream().filter(one -> one.code().equals("misplaced")).count());
    // One of them is pinned again meanwhile, by one of its owners.
    PinRequest again = want(Samples.v1(3), 2, 8);
    assertTrue(codes(check(true)).contains("misplaced"));
    assertEquals(List.of(), check(false));
    Invariants.check(store);
    for (int i = 0; i < 10; i++) {
      assertNotNull(store.pin(Samples.v1(i)), "pin " + i);
    }
    Pin pin = Objects.requireNonNull(store.pin(Samples.v1(3)));
    assertEquals(
        Set.of(first.id(), again.id(), RequestId.of(NOW.toEpochMilli(), 1, 3)),
        pin.requests().stream().map(RequestRef::id).collect(Collectors.toSet()));
    assertEquals(events, store.events(Samples.v1(5), 10));
    store.close();
    store = cluster.open(RetryPolicy.DEFAULT, CLOCK);
  }

  @Test
  void aFeedThatIsYoungerThanItsPinsIsTold() {
    store.close();
    execute("UPDATE facts SET value = ? WHERE name = 'born' IF EXISTS", inAnHour());
    store = cluster.open(RetryPolicy.DEFAULT, CLOCK);
    assertEquals(new TreeSet<>(List.of("feed_too_young")), codes(check(true)));
    assertEquals(List.of(), check(false));
  }

  private static ByteBuffer inAnHour() {
    long micros = TimeUnit.MILLISECONDS.toMicros(Instant.now().plusSeconds(3_600).toEpochMilli());
    return ByteBuffer.allocate(Long.BYTES).putLong(micros).flip();
  }

  @Test
  void aRowThatIsOtherThanItWasWrittenIsTold() {
    Cid cid = Samples.v1(3);
    try (Cql cql = cluster.cql()) {
      cql.decide(
          cql.prepare(
                  "UPDATE pins SET size = 8 WHERE slot = ? AND cid = ? AND part = 0 AND key = 0x"
                      + " IF EXISTS")
              .bind(Slots.open(cql).of(cid), ByteBuffer.wrap(cid.bytes())));
    }
    List<Finding> findings = check(true);
    assertEquals(new Finding("wrong_sum", cid, "part 0", false), findings.getFirst());
    assertEquals(
        List.of(
            "bytes: 0 counted, 8 found",
            "usage/1: bytes 0 counted, 8 found",
            "usage/2: bytes 0 counted, 8 found"),
        findings.stream().skip(1).map(Finding::details).toList());
  }
}
