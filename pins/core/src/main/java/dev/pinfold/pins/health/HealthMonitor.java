package dev.pinfold.pins.health;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Interval;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinDigests;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.assessment.Assessment;
import dev.pinfold.pins.assessment.Replicas;
import dev.pinfold.pins.background.Duty;
import dev.pinfold.pins.background.Listing;
import dev.pinfold.pins.background.Pacer;
import dev.pinfold.pins.background.PerRange;
import dev.pinfold.pins.background.Ranges;
import dev.pinfold.pins.background.Walk;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Counts and lists the pins of a store by [PinHealth]. Its state is derived from the store. A
/// server scans each range that it acquires, and learns the other ranges from their holders.
///
/// Thread-safe. It starts no thread, and makes progress only in [#step].
public final class HealthMonitor implements AutoCloseable {

  /// The default for the number of healthy pins that are cached, which takes about 200 MB of disk.
  public static final long CACHED_MAX = 2_000_000;

  private static final int PAGE = 1_000;
  private static final Ranges.Topic<RangeSummary.Report> TOPIC =
      new Ranges.Topic<>("health", RangeSummary.Report.class);

  /// Up to this number of pins, a list first brings the table up to date.
  private static final int SMALL_STORE = 10_000;

  private static final int CATCH_UP_STEPS = 2 * SMALL_STORE / Walk.PAGE;

  /// The most pages of a peer's pins that one count of last replicas reads.
  private static final int PEER_PAGES_MAX = 100;

  /// The number of pins by health.
  ///
  /// @param pins empty until the first scan is complete
  /// @param current false while changes of pins or peers are waiting to be counted
  /// @param failure the reason why the last step failed, or null
  /// @param misplacedSince the time since which some pin has always been misplaced, or null

  public record Counts(
      Map<PinHealth, Long> pins,
      boolean current,
      @Nullable String failure,
      @Nullable Instant misplacedSince) {

    /// Returns one count, or 0 until the first scan is complete.
    public long of(PinHealth health) {
      return pins.getOrDefault(health, 0L);
    }
  }

  /// A page of CIDs. It may be short or empty without being the last.
  ///
  /// @param next the CID to continue after; null on the last page
  public record Page(List<Cid> cids, @Nullable Cid next) {}

  private final PinStore store;
  private final Supplier<Set<String>> counted;
  private final Supplier<Topology> topology;
  private final Clock clock;

  /// Delays the next table after one has failed.
  private final Interval rebuilds;

  private final Registry registry;
  private final Ranges ranges;
  private final PerRange<RangeHealth> counters;
  private volatile HealthLists lists;
  private volatile boolean enabled = true;
  private volatile Counts counts = new Counts(Map.of(), false, null, null);
  private volatile @Nullable String failure;
  private volatile long availabilityVersion;
  private Path directory = Path.of(System.getProperty("java.io.tmpdir"));
  private long cachedMax = CACHED_MAX;
  private long versionBase;
  private Instant reportsRead = Instant.MIN;
  private Map<KeyRange, RangeSummary> reported = Map.of();

  /// @param counted supplies an immutable set of the peers whose replicas count
  public HealthMonitor(
      PinStore store,
      Registry registry,
      Ranges ranges,
      Supplier<Set<String>> counted,
      Supplier<Topology> topology,
      Clock clock) {
    this.topology = topology;
    this.store = store;
    this.registry = registry;
    this.ranges = ranges;
    this.counted = counted;
    this.clock = clock;
    this.rebuilds = new Interval(clock, Duration.ofMinutes(5));
    this.counters = new PerRange<>(ranges, Duty.HEALTH, this::open, this::discard);
    this.lists =
        new HealthLists(store, registry, Map.of(), List.of(RangeSummary.unknown(KeyRange.ALL)));
    ranges.offer(Duty.HEALTH, true);
    ranges.publish(TOPIC, this::report);
  }

  private RangeHealth open(KeyRange range) {
    long healthyMax = cachedMax / Math.max(1, ranges.held(Duty.HEALTH).size());
    HealthTable table = new HealthTable(directory, store::keyOf);
    try {
      return new RangeHealth(
          range,
          new TableUpdater(store, range, table, healthyMax, clock),
          new SharedLists(registry, range, table, clock));
    } catch (RuntimeException e) {
      table.close();
      throw e;
    }
  }

  private void discard(RangeHealth counter) {
    Map<KeyRange, RangeHealth> rest = new HashMap<>(lists.held());
    rest.remove(counter.range);
    lists = new HealthLists(store, registry, rest, lists.summaries());
    versionBase += counter.table().changes(PinHealth.UNAVAILABLE) + 1;
    counter.close();
  }

  private RangeSummary.Report report() {
    String reason = failure;
    return new RangeSummary.Report(
        lists.held().values().stream()
            .map(counter -> reason == null ? counter.summary() : counter.summary().outdated(reason))
            .toList());
  }

  /// Replaces the defaults. Call it before the first step.
  ///
  /// @param directory the location of the temporary file
  /// @param cachedMax the number of healthy pins above which none is cached
  public synchronized void configure(Path directory, long cachedMax) {
    this.directory = directory;
    this.cachedMax = cachedMax;
  }

  /// Turns counts and lists off. Single pins can still be judged. Call it before the first step.
  public void disable() {
    enabled = false;
    ranges.offer(Duty.HEALTH, false);
  }

  public boolean isEnabled() {
    return enabled;
  }

  /// Judges one pin by the current state of the peers. This needs no previous step.
  public PinHealth of(Pin pin) {
    return HealthRule.of(
        StorageHistory.replicasOf(pin, store), counted.get()::contains, topology.get());
  }

  /// Returns the counts as of the last step, without blocking.
  public Counts counts() {
    return counts;
  }

  /// Returns whether the counts reflect every outage so far. They may lag behind changes of pins.
  public boolean hasCountedPeers() {
    HealthLists now = lists;
    Set<String> peers = counted.get();

    List<RangeSummary> others =
        now.summaries().stream().filter(each -> !now.held().containsKey(each.range())).toList();
    if (!now.held().values().stream()
        .allMatch(counter -> counter.isScanned() && counter.hasCounted(peers))) {
      return false;
    }
    if (others.isEmpty()) {
      return true;
    }
    RangeSummary.Outages own = RangeSummary.Outages.of(peers, topology.get());
    return others.stream()
        .allMatch(each -> each.lists() != null && each.lists().outages().includes(own));
  }

  /// Does a limited amount of work, and returns whether more is waiting.
  public boolean step() {
    return step(Pacer.unloaded());
  }

  /// Does the work of [#step()], and paces the part that a change of the peers causes.
  public synchronized boolean step(Pacer pacer) {
    if (!enabled || !rebuilds.isDue()) {
      return false;
    }
    try {
      return advance(pacer);
    } catch (ProblemException e) {
      if (e.problem().kind() != Problem.Kind.CANCELLED) {
        publishFailure(e.problem().message());
      }
      throw e;
    } catch (RuntimeException | Error e) {
      // Unlike a failed read of the store, this may have left the table inconsistent.
      rebuilds.restart();
      close();
      ranges.offer(Duty.HEALTH, false);
      publishFailure(e.toString());
      throw e;
    }
  }

  private boolean advance(Pacer pacer) {
    ranges.offer(Duty.HEALTH, true);
    Set<String> live = counted.get();
    boolean shared = ranges.count() > 1;
    boolean more = counters.step(counter -> counter.step(live, topology.get(), pacer, shared));
    Map<KeyRange, RangeHealth> held = new HashMap<>(counters.refresh());
    for (RangeHealth counter : List.copyOf(held.values())) {
      if (counter.isOutdated()) {
        counters.discard(counter.range);
        held.remove(counter.range);
      }
    }
    failure = null;
    lists = new HealthLists(store, registry, held, summarize(held));
    availabilityVersion =
        versionBase
            + held.values().stream()
                .mapToLong(each -> each.table().changes(PinHealth.UNAVAILABLE))
                .sum();
    Counts sum = sum(lists.summaries());
    // The totals from before a split stay until all new ranges are scanned.
    counts =
        sum.pins().isEmpty() && lists.summaries().size() > 1
            ? new Counts(counts.pins(), false, sum.failure(), counts.misplacedSince())
            : sum;
    return more;
  }

  /// A range that has moved keeps its last counts until its new holder has scanned it, so that no
  /// alert ends early.
  private List<RangeSummary> summarize(Map<KeyRange, RangeHealth> held) {
    if (!ranges.lastRead().equals(reportsRead)) {
      reportsRead = ranges.lastRead();
      reported =
          ranges.others(TOPIC).stream()
              .flatMap(report -> report.ranges().stream())
              .collect(
                  Collectors.toMap(
                      RangeSummary::range,
                      each -> each,
                      (one, other) -> one.pins().isEmpty() ? other : one));
    }
    List<KeyRange> all = ranges.all();
    List<RangeSummary> last = lists.summaries();
    List<RangeSummary> summaries = new ArrayList<>();
    for (KeyRange range : all) {
      RangeHealth own = held.get(range);
      RangeSummary summary =
          own != null ? own.summary() : reported.getOrDefault(range, RangeSummary.unknown(range));
      boolean moved = summary.pins().isEmpty() && all.size() > 1 && last.size() == all.size();
      summaries.add(moved ? last.get(range.index()).outdated(summary.failure()) : summary);
    }
    return summaries;
  }

  private Counts sum(List<RangeSummary> summaries) {
    Map<PinHealth, Long> pins = new EnumMap<>(PinHealth.class);
    if (summaries.stream().noneMatch(each -> each.pins().isEmpty())) {
      summaries.forEach(
          each -> each.pins().forEach((health, count) -> pins.merge(health, count, Long::sum)));
      if (!summaries.stream().allMatch(RangeSummary::complete)) {
        pins.remove(PinHealth.HEALTHY);
        long others = pins.values().stream().mapToLong(Long::longValue).sum();
        pins.put(PinHealth.HEALTHY, Math.max(0, store.pinCount() - others));
      }
    }
    return new Counts(
        Collections.unmodifiableMap(pins),
        summaries.stream().allMatch(RangeSummary::current),
        summaries.stream()
            .flatMap(each -> Stream.ofNullable(each.failure()))
            .findFirst()
            .orElse(null),
        pins.getOrDefault(PinHealth.MISPLACED, 0L) == 0
            ? null
            : Objects.requireNonNullElse(counts.misplacedSince(), clock.instant()));
  }

  private void publishFailure(String reason) {
    Counts last = counts;
    failure = reason;
    counts = new Counts(last.pins(), false, reason, last.misplacedSince());
  }

  /// Lists the pins with a health, in a stable order. Only the list of healthy pins reads the
  /// store.
  ///
  /// @throws ProblemException `health_not_ready`
  public Page list(PinHealth health, @Nullable Cid after, int max) {
    if (health != PinHealth.HEALTHY) {
      boolean small = store.pinCount() <= SMALL_STORE;
      boolean behind = small;
      for (int i = 0; behind && i < CATCH_UP_STEPS; i++) {
        behind = step();
      }
      HealthLists now = lists();
      Page page = now.page(health, KeyRange.ALL, after, max);
      return small ? now.update(page, after, max, pin -> of(pin) == health) : page;
    }
    List<Pin> pins = PinBatches.page(store, after, max);
    Set<String> peers = counted.get();
    return new Page(
        pins.stream()
            .filter(
                pin -> HealthRule.of(Replicas.of(pin), peers::contains, topology.get()) == health)
            .map(Pin::cid)
            .toList(),
        pins.isEmpty() ? null : pins.getLast().cid());
  }

  /// Returns the pins of a range with a health other than healthy for a [Walk].
  public Listing<Cid> listing(PinHealth health, KeyRange range) {
    return (after, max) -> {
      Page page =
          counts.of(health) == 0
              ? new Page(List.of(), null)
              : range.level() == 0
                  ? list(health, Listing.cid(after), max)
                  : lists().page(health, range, Listing.cid(after), max);
      return new Listing.Page<>(page.cids(), page.next());
    };
  }

  /// Returns whether this server has scanned a range, and keeps its table current.
  public boolean isCounting(KeyRange range) {
    RangeHealth counter = lists.held().get(range);
    return failure == null && counter != null && counter.isScanned();
  }

  /// Returns a value that changes whenever the unavailable pins of this server's ranges do.
  public long availabilityVersion() {
    return availabilityVersion;
  }

  /// Lists the unavailable pins of one of this server's ranges by the time at which it found them
  /// to be unavailable.
  ///
  /// @throws ProblemException `health_not_ready`
  public Page unavailable(KeyRange range, Predicate<Instant> since, @Nullable Cid after, int max) {
    List<HealthTable.Row> rows = table(range).list(PinHealth.UNAVAILABLE, range, after, max);
    return new Page(
        rows.stream()
            .filter(row -> since.test(Instant.ofEpochMilli(row.since())))
            .map(HealthTable.Row::cid)
            .toList(),
        rows.size() < max ? null : rows.getLast().cid());
  }

  /// Returns whether a CID of one of this server's ranges is counted as unavailable, without
  /// reading the store.
  ///
  /// @throws ProblemException `health_not_ready`
  public boolean isUnavailable(KeyRange range, Cid cid) {
    HealthTable.Row row = table(range).get(cid);
    return row != null && row.health() == PinHealth.UNAVAILABLE;
  }

  /// Counts the pins of which a peer has all or part, and that have no other replica that counts.
  /// The result is a lower bound if the peer has more than 100,000 pins and they are not cached.
  public PinStore.Tally lastReplicas(String peer) {
    Set<String> peers = counted.get();
    Topology fleet = topology.get();
    Predicate<Replicas> last =
        replicas -> Assessment.of(replicas, peers::contains, fleet).dependsOn(peer::equals);
    long count = 0;
    Cid after = null;
    for (int i = 0; i < PEER_PAGES_MAX; i++) {
      PinStore.PinPage page = store.placed(peer, PinDigests.allBuckets(), after, PAGE);
      count += page.pins().stream().map(Replicas::of).filter(last).count();
      if (page.next() == null) {
        return new PinStore.Tally(count, true);
      }
      HealthLists now = lists;
      if (counts.current()
          && now.held().size() == now.summaries().size()
          && now.summaries().stream().allMatch(RangeSummary::complete)) {
        return new PinStore.Tally(
            now.held().values().stream().mapToLong(each -> each.table().countMatches(last)).sum(),
            true);
      }

      after = Cid.parse(page.next());
    }
    return new PinStore.Tally(count, false);
  }

  private HealthTable table(KeyRange range) {
    RangeHealth counter = lists().held().get(range);
    if (counter == null || !counter.isScanned()) {
      throw HealthLists.notReady();
    }
    return counter.table();
  }

  private HealthLists lists() {
    if (!enabled) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.HEALTH_DISABLED,
              "this server does not count pins by health; use a server with count-health on"));
    }
    return lists;
  }

  /// Returns whether the first scan of the pins is in progress.
  public boolean isScanning() {
    return lists.held().values().stream().anyMatch(counter -> !counter.isScanned());
  }

  /// Discards the counts and deletes the temporary file. A later step starts a new scan.
  @Override
  public synchronized void close() {
    counters.clear();
    lists = new HealthLists(store, registry, Map.of(), List.of(RangeSummary.unknown(KeyRange.ALL)));
    counts = new Counts(Map.of(), false, null, null);
  }
}
