package dev.pinfold.cql.pins;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.Check.Finding;
import dev.pinfold.cql.pins.Traffic.Cost;
import dev.pinfold.cql.pins.rows.PinRows;
import dev.pinfold.cql.pins.rows.PinRows.RowKey;
import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.cql.pins.writers.Writers;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Charges;
import dev.pinfold.model.Cid;
import dev.pinfold.model.ClassLabel;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.model.Requests;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.Findings;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.rules.Change;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.state.BackupLines;
import dev.pinfold.pins.state.StateImport;
import dev.pinfold.pins.testkit.Invariants;
import dev.pinfold.pins.testkit.Samples;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the rows of a CID that many owners request, with ScyllaDB's behaviour.
@Tag("cassandra")
@Tag("contracts")
@Tag("scylladb")
class RequestPagesTest {

  private static final Cid CID = Samples.v0(1);
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final PinRules RULES = new PinRules(RetryPolicy.DEFAULT);

  /// Two full cycles of moving inline requests to pages.
  private static final int MEASURED = 2 * (Requests.INLINE_MAX + 1);

  private final Cluster cluster = Cluster.asScylla();
  private final Cql cql = cluster.shared();
  private final Traffic traffic = new Traffic();
  private CqlPinStore store;

  @BeforeEach
  void open() {
    cluster.clear();
    store = CqlPinStore.open(traffic.counting(cql), RULES, Clock.systemUTC(), "test");
  }

  @AfterEach
  void close() {
    store.close();
  }

  /// Empties the cache of pages.
  private void reopen() {
    store.close();
    store = cluster.open(RetryPolicy.DEFAULT, Clock.systemUTC());
  }

  private static RequestId id(Cid cid, int owner) {
    return RequestId.of(NOW.toEpochMilli() + owner, owner, cid.hashCode());
  }

  private static Command.Want want(Cid cid, int owner, PinSpec spec) {
    return new Command.Want(cid, id(cid, owner), true, spec, NOW, Samples.on("a", "b"), null);
  }

  /// Every second owner has a class, and every third one needs two replicas.
  private static Command.Want want(Cid cid, int owner) {
    PinSpec spec = Samples.some(owner % 3 == 0 ? 2 : 1, 2).toBuilder().name("n" + owner).build();
    ClassLabel label = owner % 2 == 0 ? new ClassLabel("gold", false, owner, -owner) : null;
    return want(cid, owner, PlacementNotes.withLabel(spec, label));
  }

  private static Command release(Cid cid, int owner) {
    return new Command.Release(cid, owner, null, Samples.on("a", "b"), null, null);
  }

  private Command pinned(String peer, long size) {
    long epoch = store.pin(CID).placements().get(peer).epoch();
    return new Command.Acknowledge(CID, peer, epoch, Observation.PINNED, "", size);
  }

  /// Installs a pin as a backup has it, without pages.
  private void install(Cid cid, int owners) {
    Map<RequestId, PinRequest> requests = new TreeMap<>();
    Pin pin = null;
    for (int owner = 1; owner <= owners; owner++) {
      Change change = RULES.apply(pin, want(cid, owner), requests::get, NOW, owner);
      change.put().forEach(request -> requests.put(request.id(), request));
      pin = change.after();
    }
    Pin flat = pin.withRequests(List.copyOf(pin.requests()));
    store.install(
        List.of(new PinImage(cid, flat, List.copyOf(requests.values()), List.of(), owners)));
  }

  private PinImage image() {
    return store.images(List.of(store.pin(CID)), 0).getFirst();
  }

  private List<Finding> check(boolean repair) {
    List<Finding> findings = new ArrayList<>();
    store.check().run(0, 1_000_000, repair, findings::add, _ -> {});
    return findings;
  }

  private long pageRows() {
    String count = "SELECT count(*) FROM pins WHERE part = ? ALLOW FILTERING";
    return cql.one(cql.prepare(count).bind(PinRows.PAGE)).getLong(0);
  }

  private void deleteFirstPage() {
    RowKey page = RowKey.page(store.pin(CID).requests().pages().getFirst().name());
    assertTrue(cql.decide(new PinRows(cql, Slots.open(cql)).deleteIfThere(CID, page)).orThrow());
  }

  // ---- costs

  private Cost measure(IntConsumer step) {
    return traffic.of(() -> IntStream.rangeClosed(1, MEASURED).forEach(step));
  }

  private void applyOnce(Command command, int owner, String key) {
    store.apply(new Submission(command, new Operation(owner, key, new byte[32]), true)).orThrow();
  }

  private Map<String, Cost> costsBeside(int others) {
    // A store that has learned to trust its cache of pins would save reads.
    close();
    open();
    Cid cid = Samples.v0(others);
    install(cid, others);
    Map<String, Cost> costs = new TreeMap<>();
    costs.put("add", measure(i -> applyOnce(want(cid, others + i), others + i, "add " + cid)));
    costs.put("read", measure(i -> assertNotNull(store.request(id(cid, 2 * i)))));
    costs.put(
        "list",
        measure(i -> store.requests(RequestQuery.of(2 * i).withCids(List.of(cid)), 10, null)));
    costs.put("remove", measure(i -> applyOnce(release(cid, 2 * i), 2 * i, "remove " + cid)));
    return costs;
  }

  @Test
  void addReadAndRemove_besideTenTimesTheRequests_costAboutTheSame() {
    Map<String, Cost> few = costsBeside(200);
    Map<String, Cost> many = costsBeside(2_000);
    // A pin's row has 12 bytes for each of about 28 more pages. A change sends or receives it up
    // to twice.
    long names = MEASURED * 2 * 12 * 28;
    few.forEach((operation, small) -> {
      Cost large = many.get(operation);
      String costs = operation + ": " + small + " beside 200, " + large + " beside 2,000";
      assertTrue(small.statements() >= MEASURED && small.received() > 0, costs);
      // The caches of lists expire with time, which adds a few statements to either run.
      assertTrue(large.statements() <= 1.1 * small.statements() + MEASURED / 2.0, costs);
      assertTrue(large.sent() <= 1.1 * small.sent() + names, costs);
      assertTrue(large.received() <= 1.1 * small.received() + names, costs);
    });
  }

  @Test
  void read_afterAnotherServerReplacedAPage_readsOnlyThatPage() {
    install(CID, 300);
    try (CqlPinStore other = cluster.open(RetryPolicy.DEFAULT, Clock.systemUTC())) {
      other.apply(release(CID, 100)).orThrow();
    }
    assertEquals(2, traffic.of(() -> store.pin(CID)).statements());
    assertEquals(1, traffic.of(() -> store.pin(CID)).statements());
  }

  // ---- former states

  @Test
  void replacedPages_leaveThePartitionAndExpire() {
    install(CID, 100);
    IntStream.rangeClosed(1, 5).forEach(owner -> store.apply(release(CID, owner)).orThrow());
    assertEquals(store.pin(CID).requests().pages().size(), pageRows());
    List<Integer> ttls = new ArrayList<>();
    String retired = "SELECT TTL(reference) FROM pin_history WHERE writer = -1 ALLOW FILTERING";
    for (Row row : cql.rows(cql.prepare(retired).bind())) {
      ttls.add(row.getInt(0));
    }
    assertEquals(5, ttls.size());
    assertTrue(ttls.stream().allMatch(ttl -> ttl > PinRows.BEFORE_SECONDS - 3_600), "" + ttls);

    store.install(List.of(PinImage.gone(CID, List.of(), store.pin(CID).version() + 1)));
    assertEquals(0, pageRows());
  }

  /// Restores the pin as it was at `exported` and its later changes into an emptied keyspace.
  private void restore(long exported) throws IOException {
    store.awaitSettled();
    long target = store.changeHistory().settled();
    reopen();
    ByteArrayOutputStream backup = new ByteArrayOutputStream();
    backup.writeBytes(BackupLines.header(Instant.EPOCH, 1));
    store.changeHistory().writePins(KeyRange.ALL, exported, backup::writeBytes);
    backup.writeBytes(BackupLines.trailer(2));
    for (long at = exported; at < target; ) {
      at =
          store
              .changeHistory()
              .read(KeyRange.ALL, at, target, (line, _) -> backup.writeBytes(line));
    }
    assertTrue(backup.toString(UTF_8).contains("{\"delta\""));
    close();
    open();
    StateImport.run(
        new ByteArrayInputStream(backup.toByteArray()),
        new Backend("cql", store, store.registry()),
        _ -> {});
  }

  private long settled() {
    store.awaitSettled();
    return store.changeHistory().settled();
  }

  @Test
  void changeHistory_withoutCachedPages_restoresStatusesAndClasses() throws IOException {
    install(CID, 100);
    long exported = settled();
    store.apply(release(CID, 1)).orThrow();
    store.apply(pinned("a", 500)).orThrow();
    store.apply(want(CID, 8, Samples.some(1, 2))).orThrow();
    store.apply(new Command.HandOver(CID, id(CID, 70), 500)).orThrow();
    store.apply(want(CID, 102)).orThrow();
    PinImage expected = image();
    assertEquals(PinStatus.PINNED, store.request(id(CID, 5)).status());
    assertEquals(PinStatus.PINNING, store.request(id(CID, 9)).status());

    restore(exported);
    assertEquals(expected, image());
    assertFalse(store.pin(CID).requests().pages().isEmpty());
    assertEquals(List.of(), check(false));
  }

  @Test
  void rootSize_scheduledByCombinedReportsAndMeasured_isStoredAndRestored() throws IOException {
    install(CID, 100);
    PinSpec direct = Samples.some(1, 2).toBuilder().mode(PinMode.DIRECT).build();
    store.apply(want(CID, 101, direct)).orThrow();
    long exported = settled();
    store
        .apply(List.of(Submission.of(pinned("a", 500)), Submission.of(pinned("b", 500))))
        .forEach(Outcome::orThrow);
    assertNotNull(store.request(Charges.blockSize(store.pin(CID))));
    store.apply(release(CID, 50)).orThrow();
    long epoch = store.pin(CID).placements().get("a").epoch();
    Findings root = new Findings(Findings.Hashed.UNSTATED, false, false, false, 40);
    store
        .apply(new Command.Acknowledge(CID, "a", epoch, Observation.PINNED, "", 500, null, root))
        .orThrow();
    PinImage expected = image();
    assertEquals(List.of(), check(false));

    restore(exported);
    assertEquals(expected, image());
    assertEquals(40, store.pin(CID).rootSize());
    assertNull(Charges.blockSize(store.pin(CID)));
    assertEquals(40, store.usage().of(101).bytes());
  }

  @Test
  void recovery_ofAChangeWhosePagesWereReplaced_countsIt() {
    install(CID, 100);
    Severed severed = new Severed(cql);
    Writers dying =
        new Writers(severed, "dying", KilledTest.TIMES, Clock.systemUTC(), System::nanoTime);
    try (CqlPinStore other =
        CqlPinStore.open(severed, RULES, Clock.systemUTC(), dying, KnownPins.bold())) {
      severed.answers(Severed.Answers.FATAL);
      assertInstanceOf(Outcome.Unknown.class, other.apply(release(CID, 10)));
    }
    store.apply(release(CID, 11)).orThrow();
    reopen();
    store.awaitSettled();
    assertEquals(0, store.usage().of(10).pins());
    assertEquals(List.of(), check(false));
  }

  // ---- upgrades and the consistency check

  @Test
  void keyspace_untilItIsUpgraded_getsNoPagesAndNoStatuses() {
    store.close();
    store = CqlPinStore.openToCheck(cql, RULES, Clock.systemUTC(), "test");
    assertFalse(store.isUpgraded());
    install(Samples.v0(2), 40);
    IntStream.rangeClosed(1, 101).forEach(owner -> store.apply(want(CID, owner)).orThrow());
    store.apply(pinned("a", 500)).orThrow();
    assertEquals(0, pageRows());
    assertTrue(store.pin(CID).requests().stream().allMatch(ref -> ref.status() == null));
    List<RequestId> ids = store.pin(CID).requests().stream().map(RequestRef::id).toList();

    reopen();
    assertEquals(List.of(), check(false));
    store.apply(release(CID, 101)).orThrow();
    assertEquals(2, pageRows());
    reopen();
    assertEquals(
        ids.subList(0, 100), store.pin(CID).requests().stream().map(RequestRef::id).toList());
    assertEquals(List.of(), check(false));
    Invariants.check(store);
  }

  @Test
  void check_pageIsMissingButCached_rewritesIt() {
    install(CID, 100);
    PinImage expected = image();
    deleteFirstPage();
    String name = expected.pin().requests().pages().getFirst().name();
    assertEquals(List.of(new Finding("page_missing", CID, name, false)), check(false));
    assertEquals(List.of(new Finding("page_missing", CID, name, true)), check(true));
    reopen();
    assertEquals(expected, image());
  }

  @Test
  void check_pageIsLost_reportsItAndKeepsRequestsAndCounts() {
    install(CID, 100);
    deleteFirstPage();
    reopen();
    assertEquals(
        "storage_corrupt",
        assertThrows(ProblemException.class, () -> store.pin(CID)).problem().code());
    assertEquals(
        List.of(new Finding("page_missing", CID, "no copy of the page is left", false)),
        check(true));
    assertEquals(1, store.pinCount());
  }

  @Test
  void check_pinInTheWrongPartition_movesItsPages() {
    install(CID, 100);
    PinImage expected = image();
    store.close();
    String rekey = "UPDATE facts SET value = ? WHERE name = 'slots' IF EXISTS";
    assertTrue(cql.decide(cql.prepare(rekey).bind(ByteBuffer.allocate(16))).orThrow());
    store = CqlPinStore.openToCheck(cql, RULES, Clock.systemUTC(), "test");
    assertEquals("misplaced", check(true).getFirst().code());
    reopen();
    assertEquals(expected, image());
    assertEquals(List.of(), check(false));
  }
}
