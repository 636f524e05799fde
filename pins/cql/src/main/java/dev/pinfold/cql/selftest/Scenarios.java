package dev.pinfold.cql.selftest;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.Check;
import dev.pinfold.cql.pins.CqlPinStore;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.Mutations;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore.PinScan;
import dev.pinfold.pins.PinStore.RequestPage;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The steps of a [SelfTest]. Each writes through one store and reads through the other, and relies
/// on the steps before it.
final class Scenarios {

  private static final String PEER = "selftest";
  private static final Allocator ALLOCATOR = Allocator.fixed(List.of(PEER), List.of(PEER));
  private static final int OWNER = 1;
  private static final int PINS = 40;
  private static final int RIVALS = 8;

  /// More than the 10,000 at which ScyllaDB ends a page by default.
  private static final int TOMBSTONES = 11_000;

  /// @param claim what holds if the action does not throw
  record Step(String subject, String claim, Runnable action) {}

  private final Cql cql;
  private final CqlPinStore one;
  private final CqlPinStore other;
  private final Instant start = Instant.now();
  private final List<Cid> cids = IntStream.range(0, PINS).mapToObj(Scenarios::cid).toList();

  Scenarios(Cql cql, CqlPinStore one, CqlPinStore other) {
    this.cql = cql;
    this.one = one;
    this.other = other;
  }

  List<Step> steps() {
    return List.of(
        new Step("requests", "are stored, listed, filtered and counted", this::requests),
        new Step("work queues", "deliver each pin until it is acknowledged", this::work),
        new Step("idempotency", "a repeated operation takes effect once", this::idempotency),
        new Step("contention", "concurrent changes to one pin are all applied", this::contention),
        new Step("feed and scan", "contain every pin", this::feedAndScan),
        new Step("unpinning", "removes pins and their history", this::unpinning),
        new Step("registry", "records are stored, listed and removed", this::registry),
        new Step("paging", "a row is found behind " + TOMBSTONES + " deleted rows", this::paging),
        new Step("consistency", "lists and counts agree with the pins", this::consistency));
  }

  private static Cid cid(int number) {
    return Cid.v1(
        Cid.RAW, Multihash.of(Multihash.SHA2_256, ByteBuffer.allocate(32).putInt(number).array()));
  }

  private Command.Want want(Cid cid, int owner, int number) {
    PinSpec spec =
        new PinSpec.Builder()
            .replication(1, 1)
            .name("pin " + number)
            .metadata(Map.of("parity", Integer.toString(number % 2)))
            .tags(List.of(PEER))
            .expireAt(start.plus(Duration.ofHours(1)))
            .build();
    return new Command.Want(
        cid, RequestId.of(start.toEpochMilli(), owner, number), true, spec, start, ALLOCATOR, null);
  }

  private static void apply(CqlPinStore store, Stream<? extends Command> commands) {
    store.apply(commands.map(Submission::of).toList()).forEach(Outcome::orThrow);
  }

  private void requests() {
    apply(one, IntStream.range(0, PINS).mapToObj(i -> want(cids.get(i), OWNER, i)));
    RequestQuery all = RequestQuery.of(OWNER);
    expect("listed requests", cids.reversed(), listed(all));
    expect("requests by tag", cids.reversed(), listed(all.withTags(Set.of(PEER))));
    expect(
        "requests by metadata", PINS / 2, listed(all.withMetadata(Map.of("parity", "0"))).size());
    expect("expiring requests", PINS, other.due(start.plus(Duration.ofHours(2)), 2 * PINS).size());
    expect("pin count", (long) PINS, one.pinCount());
  }

  private List<Cid> listed(RequestQuery query) {
    List<Cid> found = new ArrayList<>();
    String token = null;
    do {
      RequestPage page = other.requests(query, PINS / 3, token);
      page.requests().forEach(request -> found.add(request.cid()));
      token = page.next();
    } while (token != null);
    return found;
  }

  private void work() {
    acknowledge(PinIntent.HELD, Command.Observation.PINNED, cids);
    expect(
        "pinned requests",
        cids.reversed(),
        listed(RequestQuery.of(OWNER).withStatuses(Set.of(PinStatus.PINNED))));
  }

  private void acknowledge(PinIntent intent, Command.Observation observation, List<Cid> expected) {
    List<Pin> due = other.work(PEER, intent, Instant.now(), 2 * PINS);
    expect("queued pins", Set.copyOf(expected), Set.copyOf(due.stream().map(Pin::cid).toList()));
    apply(
        other,
        due.stream()
            .map(
                pin ->
                    new Command.Acknowledge(
                        pin.cid(),
                        PEER,
                        Objects.requireNonNull(pin.placements().get(PEER)).epoch(),
                        observation,
                        "",
                        1)));
    expect("pins left in the queue", List.of(), other.work(PEER, intent, Instant.now(), 1));
  }

  private void idempotency() {
    Submission submission =
        new Submission(
            want(cids.getFirst(), OWNER + 1, 0), new Operation(OWNER + 1, PEER, new byte[1]), true);
    Outcome.Done first = one.apply(submission).orThrow();
    Outcome.Done second = other.apply(submission).orThrow();
    expect("recognition of the repetition", true, second.repeated());
    expect("result of the repetition", first.request(), second.request());
  }

  private void contention() {
    Cid cid = cids.get(1);
    List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
    for (int i = 1; i <= RIVALS; i++) {
      CqlPinStore store = i % 2 == 0 ? one : other;
      Command command = want(cid, OWNER + i, 1);
      outcomes.add(
          CompletableFuture.supplyAsync(() -> store.apply(command), Thread::startVirtualThread));
    }
    outcomes.stream().map(CompletableFuture::join).toList().forEach(Outcome::orThrow);
    Pin pin = other.pin(cid);
    expect("requests on the pin", 1 + RIVALS, pin == null ? 0 : pin.requests().size());
  }

  private void feedAndScan() {
    Set<Cid> scanned = new HashSet<>();
    // A scan waits until the changes of all writers are settled.
    try (PinScan scan = other.scan()) {
      for (Pin pin = scan.next(); pin != null; pin = scan.next()) {
        scanned.add(pin.cid());
      }
    }
    expect("scanned pins", Set.copyOf(cids), scanned);
    Set<Cid> changed = new HashSet<>();
    other.changes(0, 10 * PINS).changes().forEach(change -> changed.add(change.cid()));
    expect("pins in the change feed", Set.copyOf(cids), changed);
  }

  private void unpinning() {
    List<Cid> half = cids.subList(PINS / 2, PINS);
    expect("existence of events", false, other.events(half.getFirst(), 1).isEmpty());
    apply(
        one,
        half.stream().map(cid -> new Command.Release(cid, OWNER, null, ALLOCATOR, null, null)));
    acknowledge(PinIntent.RELEASED, Command.Observation.UNPINNED, half);
    expect("remaining pins", PINS / 2, one.page(null, PINS).size());
    one.awaitSettled();
    one.forget(Instant.now(), 2 * PINS);
    expect("events of a removed pin", List.of(), other.events(half.getFirst(), 1));
  }

  private record Probe(@JsonValue int value) {}

  private static final RecordTable<Probe> PROBES = RecordTable.of(RecordKind.SELFTEST, Probe.class);

  private void registry() {
    Registry registry = one.registry();
    PROBES.put(registry, "a", new Probe(1));
    PROBES.put(registry, "b", new Probe(2));
    PROBES.put(registry, "b", new Probe(3));
    expect("removal of a record", true, PROBES.remove(registry, "a"));
    Map<String, Probe> records = new HashMap<>();
    PROBES.forEach(registry, records::put);
    expect("records", Map.of("b", new Probe(3)), records);
  }

  /// Builds a drained queue, in a lane that the store does not use.
  private void paging() {
    String queue = " FROM pins_by_peer WHERE peer = ? AND lane = -1 AND slice = 0";
    PreparedStatement delete = cql.prepare("DELETE" + queue + " AND position = ? AND cid = 0x00");
    List<Statement<?>> writes = new ArrayList<>();
    for (long position = 0; position < TOMBSTONES; position++) {
      writes.add(delete.bind(PEER, position));
    }
    writes.add(
        cql.prepare(
                "INSERT INTO pins_by_peer (peer, lane, slice, position, cid)"
                    + " VALUES (?, -1, 0, ?, 0x00)")
            .bind(PEER, (long) TOMBSTONES));
    cql.write(Mutations.joined(writes));
    BoundStatement read = cql.prepare("SELECT position" + queue + " LIMIT 10").bind(PEER);
    expect("rows behind the deleted ones", 1, cql.all(List.of(read)).getFirst().size());
    expect("existence of a first row", true, cql.one(read) != null);
  }

  private void consistency() {
    one.awaitSettled();
    List<Check.Finding> findings = new ArrayList<>();
    Check.Report report = one.check().run(0, Integer.MAX_VALUE, false, findings::add, _ -> {});
    expect("findings of the consistency check", List.of(), findings);
    expect("checked pins", PINS / 2L, report.pins());
  }

  private static void expect(String what, @Nullable Object expected, @Nullable Object found) {
    if (!Objects.equals(expected, found)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CORRUPT,
                  ErrorCodes.STORE_SELFTEST_FAILED,
                  "The database returned a wrong result.")
              .with("of", what)
              .with("expected", String.valueOf(expected))
              .with("found", String.valueOf(found)));
    }
  }
}
