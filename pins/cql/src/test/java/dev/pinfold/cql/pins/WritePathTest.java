package dev.pinfold.cql.pins;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.Emptying;
import dev.pinfold.cql.SharedKeyspace;
import dev.pinfold.cql.pins.changes.Events;
import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.cql.pins.writers.LeaseTimes;
import dev.pinfold.cql.pins.writers.Writers;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.Observer;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.testkit.Samples;
import dev.pinfold.pins.usage.Usage;
import java.lang.reflect.Proxy;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the statements and rows that changes produce, on two servers.
@Tag("cassandra")
@Tag("contracts")
@Tag("scylladb")
class WritePathTest {

  private static final int PINS = 128;
  private static final int OWNERS = 8;
  private static final List<String> PEERS = List.of("a", "b", "c", "d");

  private final Cql shared = SharedKeyspace.cql();
  private final Map<String, Integer> sent = new ConcurrentHashMap<>();
  private final Observer observer =
      (operation, table, _, _, _, _) -> sent.merge(operation + " " + table, 1, Integer::sum);

  @BeforeEach
  void clear() {
    Cluster.one().clear();
  }

  private static Writers writers(Cql cql) {
    return new Writers(cql, "test", KilledTest.TIMES, Clock.systemUTC(), System::nanoTime);
  }

  private static CqlPinStore open(Cql cql, Writers writers) {
    return CqlPinStore.open(
        SharedKeyspace.lend(cql),
        new PinRules(RetryPolicy.DEFAULT),
        Clock.systemUTC(),
        writers,
        KnownPins.careful());
  }

  private static Command want(int n, String name) {
    PinSpec spec =
        Samples.some(2, 2).toBuilder()
            .name(name)
            .metadata(Map.of("id", name, "app", "shared"))
            .build();
    Instant now = Instant.now();
    return new Command.Want(
        Samples.v1(n),
        RequestId.of(now.toEpochMilli(), 1 + n % OWNERS, n),
        true,
        spec,
        now,
        Samples.on(PEERS.get(n % 4), PEERS.get((n + 1) % 4)),
        null);
  }

  private static List<Outcome> requestConcurrently(List<CqlPinStore> servers) {
    return IntStream.range(0, PINS)
        .mapToObj(n ->
            CompletableFuture.supplyAsync(
                () -> servers.get(n % servers.size()).apply(want(n, "video " + n)),
                Thread::startVirtualThread))
        .toList()
        .stream()
        .map(CompletableFuture::join)
        .toList();
  }

  /// The two peers of each pin use different servers, so their reports are never combined.
  @Test
  void pin_fromRequestToPinnedOnTwoPeers_takesAtMostSixteenStatements() {

    try (Cql cql = CqlSessions.open(SharedKeyspace.config(), observer);
        CqlPinStore one = open(cql, writers(cql));
        CqlPinStore other = open(cql, writers(cql))) {
      List<CqlPinStore> servers = List.of(one, other);
      sent.clear();
      requestConcurrently(servers).forEach(Outcome::orThrow);
      for (String peer : PEERS) {
        CqlPinStore server = servers.get(PEERS.indexOf(peer) % 2);
        List<Submission> reports = new ArrayList<>();
        for (Pin pin : server.work(peer, PinIntent.HELD, Instant.now(), PINS)) {
          long epoch = pin.placements().get(peer).epoch();
          reports.add(
              Submission.of(
                  new Command.Acknowledge(pin.cid(), peer, epoch, Observation.PINNED, "", 100)));
        }
        server.apply(reports).forEach(Outcome::orThrow);
      }

      assertEquals(3 * PINS, sent.get("DECIDE pins"));
      assertTrue(
          sent.values().stream().mapToInt(count -> count).sum() <= 16 * PINS, sent::toString);
      for (int owner = 1; owner <= OWNERS; owner++) {
        assertEquals(PINS / OWNERS, one.requestCounts(owner).get(PinStatus.PINNED));
        assertEquals(new Usage(PINS / OWNERS, 100 * PINS / OWNERS), other.usage().of(owner));
      }
    }
  }

  @Test
  void apply_oneUnreadablePinInASharedRound_failsOnlyItsCaller() {
    int unreadable = PINS / 2;
    int slot = Slots.open(shared).of(Samples.v1(unreadable));
    Cql cql =
        (Cql)
            Proxy.newProxyInstance(
                Cql.class.getClassLoader(),
                new Class<?>[] {Cql.class},
                (_, method, arguments) -> {
                  if (method.getName().equals("all")
                      && ((List<?>) arguments[0])
                          .stream().anyMatch(read -> readsSlot((BoundStatement) read, slot))) {
                    throw new ProblemException(
                        Problem.of(
                            Problem.Kind.UNAVAILABLE,
                            "store_unavailable",
                            "The partition is down."));
                  }
                  return method.invoke(shared, arguments);
                });
    try (CqlPinStore store = open(cql, writers(cql))) {
      List<Outcome> outcomes = requestConcurrently(List.of(store));
      assertInstanceOf(Outcome.Refused.class, outcomes.get(unreadable));
      assertEquals(PINS - 1, outcomes.stream().filter(Outcome.Done.class::isInstance).count());
      assertEquals(PINS - 1, store.pinCount());
    }
  }

  @Test
  void apply_leaseExpiresWhileTheIntentIsWritten_waitsForTheRenewal() {
    AtomicLong nanos = new AtomicLong();
    AtomicBoolean slow = new AtomicBoolean();
    Writers writers =
        new Writers(shared, "test", LeaseTimes.DEFAULT, Clock.systemUTC(), nanos::get);
    Cql cql =
        (Cql)
            Proxy.newProxyInstance(
                Cql.class.getClassLoader(),
                new Class<?>[] {Cql.class},
                (_, method, arguments) -> {
                  if (method.getName().equals("write") && slow.getAndSet(false)) {
                    nanos.addAndGet(LeaseTimes.DEFAULT.lease().toNanos());
                    CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(writers::renew);
                  }
                  return method.invoke(shared, arguments);
                });
    try (CqlPinStore store = open(cql, writers)) {
      slow.set(true);
      assertInstanceOf(Outcome.Done.class, store.apply(want(1, "delayed")));
      assertEquals(LeaseTimes.DEFAULT.lease().toNanos(), nanos.get());
      assertEquals(1, store.pinCount());
    }
  }

  private static boolean readsSlot(BoundStatement read, int slot) {
    return read.getPreparedStatement().getVariableDefinitions().contains("slot")
        && read.getInt("slot") == slot;
  }

  @Test
  void request_afterManyNewCids_skipsTheReadButKeepsAnExistingPin() {
    try (Cql cql = CqlSessions.open(SharedKeyspace.config(), observer);
        CqlPinStore one = open(cql, writers(cql));
        CqlPinStore other = open(shared, writers(shared))) {
      Pin existing = other.apply(want(0, "first")).orThrow().pin();
      one.apply(IntStream.range(2, 2 * PINS).mapToObj(n -> Submission.of(want(n, "new"))).toList())
          .forEach(Outcome::orThrow);
      sent.clear();
      one.apply(want(1, "new")).orThrow();
      assertNull(sent.get("READ pins"));

      assertEquals(
          existing.placements(), one.apply(want(0, "second")).orThrow().pin().placements());
      assertEquals(3, sent.get("DECIDE pins"));
      assertEquals(2 * PINS, other.pinCount());
    }
  }

  @Test
  void recentPin_changedByAnotherServer_isUnknownUntilItIsRead() {
    try (CqlPinStore one = open(shared, writers(shared));
        CqlPinStore other = open(shared, writers(shared))) {
      one.apply(want(1, "first")).orThrow();
      Pin pin = other.apply(want(1, "second")).orThrow().pin();
      PinStore.PinChange change =
          new PinStore.PinChange(pin.version(), pin.updated(), pin.cid(), false);
      assertEquals(pin, other.recentPin(change));
      assertNull(one.recentPin(change));
      assertEquals(List.of(pin), one.pins(List.of(pin.cid())));
      assertEquals(pin, one.recentPin(change));
    }
  }

  @Test
  void formerState_ofAnExistingPin_isOutsideThePinsTable() {
    try (CqlPinStore store = open(shared, writers(shared))) {
      Pin first = store.apply(want(1, "first")).orThrow().pin();
      try (PinStore.PinScan early = store.scan()) {
        Pin second = store.apply(want(1, "second")).orThrow().pin();
        try (PinStore.PinScan late = store.scan()) {
          store.apply(want(1, "third")).orThrow();
          assertEquals(Set.of("third"), names("pins"));
          assertEquals(Set.of("first", "second"), names("pin_history"));
          assertEquals(first, early.next());
          assertEquals(second, late.next());
        }
      }
    }
  }

  @Test
  void events_ofOneChange_shareOneRow() {
    try (CqlPinStore store = open(shared, writers(shared))) {
      store.apply(want(0, "first")).orThrow();
      store.apply(want(8, "second")).orThrow();
      assertEquals(2, eventRows());

      for (Cid cid : List.of(Samples.v1(0), Samples.v1(8))) {
        assertEquals(
            List.of("ASSIGNED b", "ASSIGNED a", "REQUESTED "),
            store.events(cid, 10).stream().map(each -> each.kind() + " " + each.peer()).toList());
        assertEquals(store.events(cid, 10).subList(0, 2), store.events(cid, 2));
      }
    }
  }

  @Test
  void events_recoveredInTheOtherForm_areReturnedOnce() {
    Instant at = Instant.parse("2026-03-01T12:00:00Z");
    List<PinEvent> happened =
        List.of(
            new PinEvent(at, PinEvent.Kind.REQUESTED, 7, "", "1,2,\t\n\uD83D\uDCCC"),
            new PinEvent(at.minusMillis(5), PinEvent.Kind.FAILED, 0, "3,a", ""));
    long number = nextNumber();
    Events events = new Events(shared, Slots.open(shared));
    // A server of schema 1 wrote one row per event, as it is still done for a single event.
    for (int place = 0; place < happened.size(); place++) {
      shared.write(
          List.of(
              events
                  .writes(Samples.v1(1), number, List.of(happened.get(place)))
                  .getFirst()
                  .setByte("place", (byte) (place - 128))));
    }
    assertEquals(happened.reversed(), events.of(Samples.v1(1), 10));
    shared.write(events.writes(Samples.v1(1), number, happened));
    assertEquals(happened.reversed(), events.of(Samples.v1(1), 10));
    assertEquals(3, eventRows());
  }

  @Test
  void trimming_packedRows_keepsTheNewestEventsUpToTheLimit() {
    Events events = new Events(shared, Slots.open(shared));
    Cid cid = Samples.v1(1);
    List<PinEvent> all = new ArrayList<>();
    long first = nextNumber();
    for (int change = 1; change <= 5; change++) {
      List<PinEvent> happened =
          Collections.nCopies(100, PinEvent.by(change, PinEvent.Kind.CHANGED, Instant.EPOCH));
      shared.write(events.writes(cid, first + change, happened));
      all.addAll(0, happened);
    }

    shared.write(events.trimming(cid, first + 5));

    assertEquals(3, eventRows());
    assertEquals(all.subList(0, Events.KEPT), events.of(cid, 1_000));
  }

  /// Returns a change number that is newer than the deletions that have emptied the keyspace.
  private static long nextNumber() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
  }

  private long eventRows() {
    return shared.one(shared.prepare("SELECT count(*) FROM pin_events").bind()).getLong(0);
  }

  @Test
  void scan_formerStateIsLost_failsInsteadOfOmittingThePin() {
    try (CqlPinStore store = open(shared, writers(shared))) {
      store.apply(want(1, "first")).orThrow();
      try (PinStore.PinScan scan = store.scan()) {
        store.apply(want(1, "second")).orThrow();
        Emptying.truncate(shared, "pin_history");
        assertEquals(
            "scan_too_old", assertThrows(ProblemException.class, scan::next).problem().code());
      }
    }
  }

  private Set<String> names(String table) {
    Set<String> names = new HashSet<>();
    shared
        .rows(shared.prepare("SELECT name FROM " + table).bind())
        .forEach(row -> names.add(row.getString(0)));
    names.remove(null);
    return names;
  }
}
