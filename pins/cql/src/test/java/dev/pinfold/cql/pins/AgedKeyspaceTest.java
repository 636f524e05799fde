package dev.pinfold.cql.pins;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Sha256;
import dev.pinfold.cassandra.CommitLogSync;
import dev.pinfold.cassandra.Database;
import dev.pinfold.cassandra.Ring;
import dev.pinfold.cassandra.RingNode;
import dev.pinfold.cassandra.RingOptions;
import dev.pinfold.cql.Configs;
import dev.pinfold.cql.pins.rows.Columns;
import dev.pinfold.cql.pins.rows.PinRows;
import dev.pinfold.cql.pins.rows.PinRows.RowKey;
import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.cql.pins.writers.Writers;
import dev.pinfold.cql.schema.Replication;
import dev.pinfold.cql.schema.Schema;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.Observer;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinDigests;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.testkit.Invariants;
import dev.pinfold.pins.testkit.Samples;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Reads a heavily edited keyspace on a node whose clock has advanced by days. The node's tombstone
/// limit is lowered, so that a few pins exceed it.
@Tag("cassandra")
@Tag("scylladb")
@Tag("nodes")
class AgedKeyspaceTest {

  private static final int TOMBSTONES_MAX = 50;
  private static final int PINS = TOMBSTONES_MAX + 10;
  private static final Allocator PEER = Samples.on("a");

  /// The CIDs share one partition of the index by peer.
  private final Iterator<Cid> unused =
      IntStream.iterate(0, n -> n + 1)
          .mapToObj(n ->
              Cid.v1(
                  Cid.RAW,
                  Multihash.of(
                      Multihash.SHA2_256, Sha256.of(ByteBuffer.allocate(4).putInt(n).array()))))
          .filter(cid -> PinDigests.bucket(cid) == 7)
          .iterator();

  private final Set<Cid> expected = new HashSet<>();
  private Clock clock;
  private final AtomicLong skippedNanos = new AtomicLong();
  private Cql cql;
  private Writers writers;
  private CqlPinStore store;
  private int requests;

  @Test
  void reads_fourAndElevenDaysAfterHeavyEditing_returnEveryPin(@TempDir Path directory)
      throws Exception {
    RingOptions options = RingOptions.defaults().withCommitLogSync(CommitLogSync.PERIODIC);
    try (Ring ring = Ring.start(1, directory, options)) {
      RingNode node = ring.node(0);
      CqlConfig config = Configs.of(ring, "aged");
      Schema.apply(config, new Replication(Map.of(ring.dataCentre(), 1)));
      try (CqlPinStore _ = open(config, 0)) {
        editHeavily();
        killAServerAfterItsCommit();
      }
      node.limitTombstones(TOMBSTONES_MAX);
      for (int days : List.of(4, 11)) {
        node.stop();
        node.setClockAhead(Duration.ofDays(days));
        node.start();
        try (CqlPinStore _ = open(config, days)) {
          // Only Cassandra counts the expired cells.
          if (Database.CASSANDRA.isSelected()) {
            assertAborted("pins");
          }
          if (days == 4) {
            long uncounted = store.usage().totalBytes();
            KilledTest.bury(writers, skippedNanos);
            store.recover();
            assertEquals(uncounted + 7, store.usage().totalBytes());
            addReleasedHistory(create(1), 10);
            drainLists();
          }
          assertEveryPinIsRead();
        }
      }
    }
  }

  private CqlPinStore open(CqlConfig config, int days) {
    clock = Clock.offset(Clock.systemUTC(), Duration.ofDays(days));
    cql = CqlSessions.open(config, Observer.NONE);
    writers =
        new Writers(
            cql, "test", KilledTest.TIMES, clock, () -> System.nanoTime() + skippedNanos.get());
    store =
        CqlPinStore.open(cql, new PinRules(RetryPolicy.DEFAULT), clock, writers, KnownPins.bold());
    return store;
  }

  private void editHeavily() {
    List<Cid> cids = create(10);
    report(cids, Observation.PINNING);
    report(cids, Observation.PINNED);
    addReleasedHistory(cids.subList(2, cids.size()), 2);
    addReleasedHistory(cids.subList(0, 2), PINS);
    Cid shared = cids.getFirst();
    apply(IntStream.rangeClosed(2, PINS).mapToObj(owner -> want(shared, owner)));
    apply(IntStream.range(2, PINS).mapToObj(owner -> release(shared, owner)));
    remove(cids.subList(1, 3));
  }

  /// Leaves a change without its counts, and a later change of the same pin.
  private void killAServerAfterItsCommit() {
    Cid cid = create(1).getFirst();
    Severed severed = new Severed(cql);
    Writers dying = new Writers(severed, "dying", KilledTest.TIMES, clock, System::nanoTime);
    try (CqlPinStore other =
        CqlPinStore.open(
            severed, new PinRules(RetryPolicy.DEFAULT), clock, dying, KnownPins.bold())) {
      severed.answers(Severed.Answers.FATAL);
      assertInstanceOf(
          Outcome.Unknown.class,
          other.apply(
              new Command.Acknowledge(
                  cid, "a", store.pin(cid).version(), Observation.PINNED, "", 7)));
    }
    apply(Stream.of(want(cid, 2), release(cid, 2)));
  }

  /// Writes former states as the releases up to a89aa045 did: a cell per column, for three days.
  private void addReleasedHistory(List<Cid> cids, int changes) {
    PinRows rows = new PinRows(cql, Slots.open(cql));
    int ttl = (int) Duration.ofDays(3).toSeconds();
    for (Cid cid : cids) {
      Map<String, Object> columns = Columns.of(store.pin(cid), 1, 1);
      for (int number = 1; number <= changes; number++) {
        assertTrue(cql.decide(rows.insert(cid, RowKey.before(number), columns, ttl)).orThrow());
      }
    }
  }

  private void drainLists() {
    List<Cid> first = create(1);
    remove(create(PINS));
    List<Cid> last = create(1);
    buryAnEntry("pin_ttl_queue", "");
    buryAnEntry("forget_queue", " AND kind = 1");
    Stream.of("requests_by_owner", "pins_by_peer", "pin_ttl_queue", "forget_queue")
        .forEach(this::assertAborted);

    RequestQuery queued = RequestQuery.of(1).withStatuses(Set.of(PinStatus.QUEUED));
    assertEquals(
        List.of(last.getFirst(), first.getFirst()),
        store.requests(queued, 2, null).requests().stream().map(PinRequest::cid).toList());
    assertEquals(PINS + 2, store.forget(clock.instant().plusSeconds(1), 1_000));
  }

  /// Surrounds an entry of a queue with deleted entries of the same millisecond.
  private void buryAnEntry(String table, String kind) {
    Row row =
        cql.one(cql.prepare("SELECT slice, part, position FROM " + table + " LIMIT 1").bind());
    PreparedStatement delete =
        cql.prepare(
            "DELETE FROM "
                + table
                + " WHERE slice = ? AND part = ? AND position = ? AND id = ?"
                + kind);
    cql.write(
        IntStream.range(0, 256)
            .mapToObj(n -> ByteBuffer.wrap(new byte[] {(byte) (n % 3), (byte) n}))
            .map(id -> delete.bind(row.getLong(0), row.getByte(1), row.getLong(2), id))
            .toList());
  }

  /// ScyllaDB ends a page instead of aborting the read.
  private void assertAborted(String table) {
    if (Database.SCYLLADB.isSelected()) {
      assertTrue(
          cql.session()
              .executeAsync("SELECT * FROM " + table)
              .toCompletableFuture()
              .join()
              .hasMorePages(),
          table);
      return;
    }
    Problem problem =
        assertThrows(
                ProblemException.class,
                () -> cql.all(List.of(cql.prepare("SELECT * FROM " + table).bind())),
                table)
            .problem();
    assertEquals("store_read_aborted", problem.code());
    assertTrue(problem.message().contains("tombstones"), problem.message());
  }

  private void assertEveryPinIsRead() {
    List<Pin> scanned = new ArrayList<>();
    for (PinStore.PinScan part : store.scan(3)) {
      try (part) {
        Stream.generate(part::next).takeWhile(Objects::nonNull).forEach(scanned::add);
      }
    }
    assertEquals(expected, scanned.stream().map(Pin::cid).collect(Collectors.toSet()));
    assertEquals(expected.size(), store.images(scanned, 10).size());

    List<Pin> paged = new ArrayList<>();
    for (List<Pin> page = store.page(null, 3);
        !page.isEmpty();
        page = store.page(page.getLast().cid(), 3)) {
      paged.addAll(page);
    }
    assertEquals(scanned, paged);
    assertEquals(expected, Set.copyOf(Invariants.placed(store, "a", PinDigests.allBuckets(), 3)));
    assertEquals(
        expected.size() + 1, store.due(clock.instant().plus(Duration.ofDays(30)), 1_000).size());
    Invariants.check(store);
    Invariants.checkUsage(store);
    assertEquals(
        new Check.Report(expected.size(), expected.size() + 1, 0, true),
        store.check().run(0, 1_000_000, true, _ -> {}, _ -> {}));
  }

  private List<Cid> create(int count) {
    List<Cid> cids = Stream.generate(unused::next).limit(count).toList();
    apply(cids.stream().map(cid -> want(cid, 1)));
    expected.addAll(cids);
    return cids;
  }

  private void remove(List<Cid> cids) {
    apply(cids.stream().map(cid -> release(cid, 1)));
    report(cids, Observation.UNPINNED);
    cids.forEach(expected::remove);
  }

  private Command want(Cid cid, int owner) {
    Instant now = clock.instant();
    PinSpec spec = Samples.some(1, 1).toBuilder().expireAt(now.plus(Duration.ofDays(20))).build();
    return new Command.Want(
        cid, RequestId.of(now.toEpochMilli(), owner, ++requests), true, spec, now, PEER, null);
  }

  private static Command release(Cid cid, int owner) {
    return new Command.Release(cid, owner, null, PEER, null, null);
  }

  private void report(List<Cid> cids, Observation observation) {
    apply(
        store.pins(cids).stream()
            .map(pin ->
                new Command.Acknowledge(
                    pin.cid(), "a", pin.placements().get("a").epoch(), observation, "", 7)));
  }

  private void apply(Stream<Command> commands) {
    store.apply(commands.map(Submission::of).toList()).forEach(Outcome::orThrow);
  }
}
