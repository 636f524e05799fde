package dev.pinfold.pins.health;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Interval;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinDigests;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.assessment.Assessment;
import dev.pinfold.pins.assessment.Replicas;
import dev.pinfold.pins.background.Listing;
import dev.pinfold.pins.background.Pacer;
import dev.pinfold.pins.background.Walk;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Counts and lists the pins of a store by [PinHealth]. Its state is derived from the store, and is
/// rebuilt by one scan after each start.
///
/// Thread-safe. It starts no thread, and makes progress only in [#step].
public final class HealthMonitor implements AutoCloseable {

  /// The default for the number of healthy pins that are cached, which takes about 200 MB of disk.
  public static final long CACHED_MAX = 2_000_000;

  private static final int PAGE = 1_000;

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
  /// @param availabilityVersion changes whenever the set of unavailable pins does
  public record Counts(
      Map<PinHealth, Long> pins,
      boolean current,
      @Nullable String failure,
      @Nullable Instant misplacedSince,
      long availabilityVersion) {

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

  private volatile @Nullable TableUpdater updater;
  private volatile boolean enabled = true;

  /// The counted peers as of the last step that left no work.
  private volatile Set<String> settledPeers = Set.of();

  private volatile Counts counts = new Counts(Map.of(), false, null, null, 0);

  private Path directory = Path.of(System.getProperty("java.io.tmpdir"));
  private long cachedMax = CACHED_MAX;
  private long versionBase;

  /// @param counted supplies an immutable set of the peers whose replicas count
  public HealthMonitor(
      PinStore store, Supplier<Set<String>> counted, Supplier<Topology> topology, Clock clock) {
    this.topology = topology;
    this.store = store;
    this.counted = counted;
    this.clock = clock;
    this.rebuilds = new Interval(clock, Duration.ofMinutes(5));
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
    return counted.get().containsAll(settledPeers);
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
      publishFailure(e.toString());
      throw e;
    }
  }

  private boolean advance(Pacer pacer) {
    Set<String> live = counted.get();
    TableUpdater running = updater;
    if (running == null) {
      close();
      running = new TableUpdater(store, new HealthTable(directory), cachedMax, clock);
      updater = running;
    }
    boolean more = running.step(counted.get(), topology.get(), pacer);
    if (running.isOutdated()) {
      close();
      return true;
    }
    Map<PinHealth, Long> pins = running.isScanned() ? count(running) : Map.of();
    Instant misplacedSince =
        pins.getOrDefault(PinHealth.MISPLACED, 0L) == 0
            ? null
            : Objects.requireNonNullElse(counts.misplacedSince(), clock.instant());
    counts =
        new Counts(
            pins,
            !more && running.isScanned(),
            null,
            misplacedSince,
            versionBase + running.table().availabilityChanges());
    if (!more) {
      settledPeers = live;
    }
    return more;
  }

  private Map<PinHealth, Long> count(TableUpdater running) {
    Map<PinHealth, Long> pins = new EnumMap<>(PinHealth.class);
    long others = 0;
    for (PinHealth health : PinHealth.values()) {
      long count = running.table().count(health);
      pins.put(health, count);
      others += health == PinHealth.HEALTHY ? 0 : count;
    }
    if (!running.hasAllPins()) {
      pins.put(PinHealth.HEALTHY, Math.max(0, store.pinCount() - others));
    }
    return Collections.unmodifiableMap(pins);
  }

  private void publishFailure(String reason) {
    Counts last = counts;
    counts =
        new Counts(last.pins(), false, reason, last.misplacedSince(), last.availabilityVersion());
  }

  /// Lists the pins with a health, in a stable order. Only the list of healthy pins reads the
  /// store.
  ///
  /// @throws ProblemException `health_not_ready`
  public Page list(PinHealth health, @Nullable Cid after, int max) {
    if (health != PinHealth.HEALTHY) {
      boolean behind = store.pinCount() <= SMALL_STORE;
      for (int i = 0; behind && i < CATCH_UP_STEPS; i++) {
        behind = step();
      }
      return page(health, _ -> true, after, max);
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

  /// Returns the pins with a health other than healthy for a [Walk].
  public Listing<Cid> listing(PinHealth health) {
    return (after, max) -> {
      Page page =
          counts.of(health) == 0
              ? new Page(List.of(), null)
              : list(health, Listing.cid(after), max);
      return new Listing.Page<>(page.cids(), page.next());
    };
  }

  /// Lists the unavailable pins by the time at which this monitor found them to be unavailable.
  ///
  /// @throws ProblemException `health_not_ready`
  public Page unavailable(Predicate<Instant> since, @Nullable Cid after, int max) {
    return page(PinHealth.UNAVAILABLE, since, after, max);
  }

  private Page page(PinHealth health, Predicate<Instant> since, @Nullable Cid after, int max) {
    List<HealthTable.Row> rows = table().list(health, after, max);
    return new Page(
        rows.stream()
            .filter(row -> since.test(Instant.ofEpochMilli(row.since())))
            .map(HealthTable.Row::cid)
            .toList(),
        rows.size() < max ? null : rows.getLast().cid());
  }

  /// Returns whether a CID is counted as unavailable, without reading the store.
  ///
  /// @throws ProblemException `health_not_ready`
  public boolean isUnavailable(Cid cid) {
    HealthTable.Row row = table().get(cid);
    return row != null && row.health() == PinHealth.UNAVAILABLE;
  }

  /// Counts the pins of which a peer has all or part, and that have no other replica that counts.
  /// The result is a
  /// lower bound if the peer has more than 100,000 pins and they are not cached.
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
      TableUpdater running = updater;
      if (running != null && running.hasAllPins() && counts.current()) {
        HealthTable table = running.table();
        return new PinStore.Tally(table.countMatches(last), true);
      }
      after = Cid.parse(page.next());
    }
    return new PinStore.Tally(count, false);
  }

  private HealthTable table() {
    if (!enabled) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.HEALTH_DISABLED,
              "this server does not count pins by health; use a server with count-health on"));
    }
    TableUpdater running = updater;
    if (running == null || !running.isScanned()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.HEALTH_NOT_READY,
              "this server has not counted the pins by health yet; retry later, and do not allow a stale read"));
    }
    return running.table();
  }

  /// Returns whether the first scan of the pins is in progress.
  public boolean isScanning() {
    TableUpdater running = updater;
    return running != null && !running.isScanned();
  }

  /// Discards the counts and deletes the temporary file. A later step starts a new scan.
  @Override
  public synchronized void close() {
    TableUpdater running = updater;
    updater = null;
    versionBase = counts.availabilityVersion() + 1;
    counts = new Counts(Map.of(), false, null, null, versionBase);
    if (running != null) {
      running.table().close();
    }
  }
}
