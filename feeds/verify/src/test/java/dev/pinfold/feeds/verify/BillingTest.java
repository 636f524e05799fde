package dev.pinfold.feeds.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Source;
import dev.pinfold.feeds.analytics.ParquetFiles;
import dev.pinfold.feeds.analytics.ParquetSink;
import dev.pinfold.feeds.analytics.Report;
import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.feeds.carrier.FeedPlan;
import dev.pinfold.feeds.carrier.Notes;
import dev.pinfold.feeds.sources.PinSource;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.move.Move;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.move.Phase;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.service.Departure;
import dev.pinfold.pins.service.Departures;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.UsageDay;
import dev.pinfold.pins.service.UsageLedger;
import dev.pinfold.pins.state.StateExport;
import dev.pinfold.pins.state.StateImport;
import dev.pinfold.pins.usage.UsageChange;
import dev.pinfold.systems.Scale;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares the usage ledger and the Parquet reports with a simple model, on random histories with
/// shared CIDs, late sizes, removed and recreated owners, hand-overs, outages, a stalled feed, a
/// store migration, a restore and deleted files.
@Tag("feeds")
@Tag("soak")
final class BillingTest {

  private static final LocalDate START = LocalDate.of(2025, 1, 20);
  private static final LocalDate MARCH = LocalDate.of(2025, 3, 1);
  private static final LocalDate APRIL = LocalDate.of(2025, 4, 1);
  private static final int CIDS = 8;
  private static final Allocator ON_ONE = Allocator.fixed(List.of("p"), List.of("p"));

  /// The model: the full state after each step. An amount is the sum over the periods in between.
  private record State(long second, Map<Cid, Set<Integer>> owners, Map<Cid, Long> sizes) {}

  /// @param byteHours rounded
  /// @param pinMilliHours rounded
  private record Amount(long byteHours, long pinMilliHours) {
    static Amount of(long byteSeconds, long pinSeconds) {
      return new Amount((byteSeconds + 1_800) / 3_600, (1_000 * pinSeconds + 1_800) / 3_600);
    }
  }

  @TempDir Path directory;

  private final List<State> history = new ArrayList<>();
  private final List<Database> databases = new ArrayList<>();
  private final List<Owner> owners = new ArrayList<>();
  private Map<Cid, Set<Integer>> holders = new HashMap<>();
  private Map<Cid, Long> sizes = new HashMap<>();
  private volatile Instant now = START.atStartOfDay(ZoneOffset.UTC).toInstant();
  private final Clock clock = ((InstantSource) () -> now).withZone(ZoneOffset.UTC);
  private SplittableRandom random;
  private Mover mover;
  private Services services;
  private UsageLedger ledger;
  private ParquetSink sink;
  private Feed feed;

  private Backend newStore() {
    String name = "store" + databases.size();
    Database database =
        Database.open(directory.resolve(name), DatabaseOptions.DEFAULT.with(Durability.BUFFERED));
    databases.add(database);
    return new Backend(
        name,
        new DocumentPinStore(database, new PinRules(RetryPolicy.DEFAULT), clock),
        new DocumentRegistry(database));
  }

  private void serve(Backend store) {
    mover = Mover.start(store, _ -> newStore(), clock);
    services =
        Services.over(
            mover.serving().pins(),
            mover.serving().registry(),
            ReadCache.NONE,
            ServiceSettings.DEFAULT,
            Duration.ofDays(1),
            clock,
            new SecureRandom());
    ledger = new UsageLedger(services);
    ledger.closeDays(() -> false);
  }

  /// Runs the feed until it has written everything, as a server does before it stops.
  private void export() {
    Source source = new PinSource(() -> mover.serving().now().pins(), services.owners()::nameOf);
    FeedPlan plan =
        new FeedPlan(
            "lake",
            "files",
            sink.pace().every(Duration.ofMillis(50)),
            Duration.ZERO,
            Duration.ofMinutes(5),
            true);
    if (feed == null) {
      feed = new Feed(plan, source, sink, new Notes.InDirectory(directory.resolve("notes")), clock);
    }
    WithPins.carry(feed);
  }

  private void stopFeed() {
    if (feed != null) {
      feed.close();
      feed = null;
    }
  }

  @AfterEach
  void close() {
    stopFeed();
    mover.close();
    databases.forEach(Database::close);
  }

  // ---- steps

  private void pass(Duration time) {
    Map<Cid, Set<Integer>> copy = new HashMap<>();
    holders.forEach((cid, some) -> copy.put(cid, Set.copyOf(some)));
    history.add(new State(now.getEpochSecond(), copy, Map.copyOf(sizes)));
    now = now.plus(time);
  }

  private Set<Integer> holders(Cid cid) {
    return holders.computeIfAbsent(cid, _ -> new HashSet<>());
  }

  private void want(Owner owner, Cid cid) {
    RequestId id = RequestId.of(now.toEpochMilli(), owner.number(), random.nextLong());
    PinSpec spec = new PinSpec.Builder().replication(1, 1).build();
    services.store().apply(new Command.Want(cid, id, false, spec, now, ON_ONE, null)).orThrow();
    holders(cid).add(owner.number());
  }

  private void release(Owner owner, Cid cid) {
    Pin pin = services.store().pin(cid);
    for (RequestRef request : pin == null ? List.<RequestRef>of() : pin.requests()) {
      if (request.owner() == owner.number()) {
        services
            .store()
            .apply(new Command.Release(cid, owner.number(), request.id(), ON_ONE, null, null))
            .orThrow();
      }
    }
    holders(cid).remove(owner.number());
  }

  /// The peer measures a requested CID, or unpins a released one, whose size is then forgotten.
  private void work(Cid cid) {
    Pin pin = services.store().pin(cid);
    if (pin != null) {
      long size =
          pin.isReleased() ? 0 : sizes.getOrDefault(cid, 1 + random.nextLong(50_000_000_000L));
      Command.Observation done =
          pin.isReleased() ? Command.Observation.UNPINNED : Command.Observation.PINNED;
      services
          .store()
          .apply(
              new Command.Acknowledge(cid, "p", pin.placements().get("p").epoch(), done, "", size))
          .orThrow();
      sizes.compute(cid, (_, _) -> size == 0 ? null : size);
    }
  }

  /// Removes an owner or hands its pins over, and creates a new owner with the same name.
  private void recreate(int index) {
    Owner old = owners.get(index);
    Owner heir = random.nextBoolean() ? owners.get((index + 1) % owners.size()) : null;
    Departures departures = services.departures();
    Departure _ =
        heir == null
            ? departures.remove(old.name(), true)
            : departures.handOver(old.name(), heir.name());
    while (departures.step()) {
      // Each step processes one page.
    }
    for (Set<Integer> some : holders.values()) {
      if (some.remove(old.number()) && heir != null) {
        some.add(heir.number());
      }
    }
    pass(Duration.ofMinutes(1));
    departures.step();
    assertEquals(old.name(), services.owners().formerName(old.number()));
    owners.set(index, services.owners().create(old.name(), Quota.UNLIMITED));
  }

  /// While the feed is stalled, two owners join a CID of known size at different times.
  private void joinDuringStall(Cid cid) {
    if (sizes.containsKey(cid) && !holders(cid).isEmpty()) {
      want(owners.get(0), cid);
      pass(Duration.ofHours(1 + random.nextInt(30)));
      want(owners.get(1), cid);
    }
  }

  private void liveUntil(LocalDate day) {
    while (UsageChange.dayOf(now).isBefore(day)) {
      Cid cid = Pins.cid(random.nextInt(CIDS));
      int index = random.nextInt(owners.size());
      switch (random.nextInt(12)) {
        case 0, 1, 2, 3 -> want(owners.get(index), cid);
        case 4, 5 -> release(owners.get(index), cid);
        case 6 -> recreate(index);
        case 7 -> joinDuringStall(cid);
        default -> work(cid);
      }
      export();
      // Nothing runs during a long pause, as in an outage.
      pass(Duration.ofSeconds(1 + random.nextInt(random.nextInt(10) == 0 ? 400_000 : 60_000)));
      if (random.nextBoolean()) {
        ledger.closeDays(() -> false);
      }
    }
  }

  private void migrate() throws InterruptedException {
    mover.begin("other", 0);
    for (int look = 0;
        Objects.requireNonNull(mover.status()).state().phase() != Phase.READY;
        look++) {
      assertTrue(look < 30_000, "the migration does not finish");
      Thread.sleep(10);
    }
    mover.tell(Move::switchOver);
    mover.tell(Move::finalise);
  }

  /// Takes a full export, goes on for some days, and restores the export into a new store.
  private void restoreAfterLosingDays() throws IOException {
    ByteArrayOutputStream backup = new ByteArrayOutputStream();
    StateExport.write(mover.serving().now(), clock, backup::writeBytes);
    pass(Duration.ofSeconds(1));
    List<State> kept = List.copyOf(history);
    List<Owner> keptOwners = List.copyOf(owners);
    liveUntil(UsageChange.dayOf(now).plusDays(3));

    stopFeed();
    mover.close();
    Backend restored = newStore();
    StateImport.run(new ByteArrayInputStream(backup.toByteArray()), restored, _ -> {});
    history.retainAll(kept);
    Collections.copy(owners, keptOwners);
    holders = new HashMap<>();
    kept.getLast().owners().forEach((cid, some) -> holders(cid).addAll(some));
    sizes = new HashMap<>(kept.getLast().sizes());
    serve(restored);
    export();
  }

  // ---- the three answers

  private static long second(LocalDate day) {
    return day.toEpochDay() * 86_400;
  }

  private Map<Integer, Amount> model(LocalDate first, LocalDate end) {
    Map<Integer, long[]> sums = new HashMap<>();
    for (int i = 0; i < history.size(); i++) {
      State state = history.get(i);
      long until = i + 1 < history.size() ? history.get(i + 1).second() : now.getEpochSecond();
      long seconds = Math.min(until, second(end)) - Math.max(state.second(), second(first));
      state
          .owners()
          .forEach(
              (cid, some) -> {
                for (int owner : seconds > 0 ? some : Set.<Integer>of()) {
                  long[] sum = sums.computeIfAbsent(owner, _ -> new long[2]);
                  sum[0] += seconds * state.sizes().getOrDefault(cid, 0L);
                  sum[1] += seconds;
                }
              });
    }
    Map<Integer, Amount> amounts = new TreeMap<>();
    sums.forEach((owner, sum) -> amounts.put(owner, Amount.of(sum[0], sum[1])));
    return amounts;
  }

  private Map<Integer, Amount> ledger(LocalDate first, LocalDate end) {
    Map<Integer, Amount> amounts = new TreeMap<>();
    for (int owner : services.owners().numbers().toArray()) {
      List<UsageDay> days = ledger.days(owner, first, end.minusDays(1), ledger.progress());
      long pinSeconds = days.stream().mapToLong(UsageDay::pinSeconds).sum();
      if (pinSeconds > 0) {
        amounts.put(
            owner,
            Amount.of(
                days.stream().mapToLong(day -> day.byteSeconds().longValueExact()).sum(),
                pinSeconds));
      }
    }
    return amounts;
  }

  private void assertParquet(LocalDate first, LocalDate end) throws IOException {
    Map<Integer, Amount> amounts = new TreeMap<>();
    try (Report report = Report.over(sink.files(), first, end.minusDays(1))) {
      assertNull(report.lacking());
      assertTrue(Objects.requireNonNull(report.reached()).getEpochSecond() >= second(end));
      report.ask(Report.sql("hours"));
      report.rows(
          text -> {
            JsonNode row = SinkContract.json(text);
            Amount amount =
                new Amount(
                    row.path("byte_hours").asLong(),
                    Math.round(1_000 * row.path("pin_hours").asDouble()));
            assertNull(amounts.put(row.path("owner_id").asInt(), amount));
          });
    }
    assertFalse(amounts.isEmpty());
    assertEquals(model(first, end), ledger(first, end), "ledger from " + first);
    assertEquals(model(first, end), amounts, "Parquet from " + first);
  }

  private static LongStream seeds() {
    return LongStream.rangeClosed(1, Scale.of(3, 8));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theLedgerAndTheFilesAgreeWithTheModel(long seed) throws Exception {
    random = new SplittableRandom(seed);
    Path lake = directory.resolve("lake");
    sink =
        new ParquetSink(
            new ParquetFiles(new DirectoryTarget(lake), "pins"),
            Row.Kind.PINS,
            directory.resolve("scratch"),
            clock);
    serve(newStore());
    for (String name : List.of("alice", "bob", "dave")) {
      owners.add(services.owners().create(name, Quota.UNLIMITED));
    }
    liveUntil(LocalDate.of(2025, 1, 26));
    want(owners.getFirst(), Pins.cid(CIDS));
    work(Pins.cid(CIDS));
    migrate();
    export();
    pass(Duration.ofSeconds(1));
    liveUntil(LocalDate.of(2025, 2, 3));
    export();
    LocalDate february = LocalDate.of(2025, 2, 1);
    assertParquet(START, february);
    ledger.closeDays(() -> false);
    Map<Integer, Amount> january = ledger(START, february);
    assertEquals(model(START, february), january);

    // The files keep the days that the restore loses, so they are compared only after those.
    release(owners.getFirst(), Pins.cid(0));
    restoreAfterLosingDays();
    pass(Duration.between(now, MARCH.atStartOfDay(ZoneOffset.UTC).toInstant()).plusHours(5));
    liveUntil(MARCH.plusDays(12));
    pass(Duration.ofDays(20));
    export();
    assertParquet(MARCH, APRIL);

    stopFeed();
    try (DirectoryStream<Path> old =
        Files.newDirectoryStream(lake.resolve("pins"), "2025-0[12]-*")) {
      for (Path file : old) {
        Files.delete(file);
      }
    }
    assertParquet(MARCH, APRIL);
    export();
    assertParquet(MARCH, APRIL);
    try (Report report = Report.over(sink.files(), february, MARCH.minusDays(1))) {
      assertEquals("2025-02", report.lacking());
    }

    for (LocalDate day = START; second(day) < now.getEpochSecond(); day = day.plusDays(1)) {
      assertEquals(model(day, day.plusDays(1)), ledger(day, day.plusDays(1)), "ledger on " + day);
    }
    assertEquals(january, ledger(START, february));
  }
}
