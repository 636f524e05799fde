package dev.pinfold.pins.tracking;

import dev.pinfold.base.Backoff;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.pins.background.Lease;
import dev.pinfold.pins.names.NameError;
import dev.pinfold.pins.names.NameRecords;
import dev.pinfold.pins.names.Resolution;
import dev.pinfold.pins.names.TrackedName;
import dev.pinfold.pins.names.TrackedName.Removal;
import dev.pinfold.pins.names.Versions;
import dev.pinfold.pins.records.Marker;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.tracking.DueQueue.Lane;
import dev.pinfold.pins.tracking.DueQueue.Task;
import java.lang.System.Logger;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Decides when each tracked name is resolved, and when its versions are checked.
///
/// The schedule is in memory, and is loaded by one scan. Among servers that share a store, the
/// holder of a lease runs it, and the others store a wake-up record when they change a name. No
/// version's safety depends on the lease.
///
/// Thread-safe, but only one thread may call [#tick].
public final class NameScheduler {

  private static final Logger LOG = System.getLogger(NameScheduler.class.getName());

  private static final RecordTable<Marker> WAKEUPS =
      RecordTable.of(RecordKind.TRACKED_NAME_WAKEUPS, Marker.class);

  private static final int PAGE = 200;
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final Duration LEASE_TERM = Duration.ofSeconds(30);
  private static final Duration LEASE_POLL = Duration.ofSeconds(5);

  /// The scan is repeated for imported names, and for those whose wake-up was lost in a crash.
  private static final Duration SCAN_INTERVAL = Duration.ofMinutes(10);

  private static final Duration FIRST_RETRY = Duration.ofMinutes(1);
  private static final Duration LAST_RETRY = Duration.ofHours(1);
  private static final Duration AFTER_STORE_ERROR = Duration.ofSeconds(10);

  /// The longest delay of a check, of an overdue name after a start, and after a suspension.
  private static final Duration DELAY_MAX = Duration.ofMinutes(5);

  /// The state of the names that this server resolves.
  ///
  /// @param overdue the names that are due and wait for a slot
  /// @param outage the last error if resolution fails as a whole
  public record Status(
      int names,
      int failing,
      int overdue,
      long successes,
      long failures,
      @Nullable NameError outage) {}

  private static final class Entry {
    final int owner;
    long resolveAt;
    long startedAt = Long.MIN_VALUE;
    int failures;
    boolean resolved;
    boolean running;
    boolean woken;
    @Nullable Instant attempted;
    @Nullable Instant succeeded;

    Entry(int owner) {
      this.owner = owner;
    }
  }

  private final Services services;
  private final NameRecords records;
  private final ChainResolver resolver;
  private final NameUpdater updater;
  private final VersionWriter writer;
  private final BooleanSupplier shared;
  private final Executor executor;
  private final RandomGenerator random;
  private final Lease<Lease.Plain> lease;
  private final Seldom seldom = new Seldom();

  // Guarded by this object.
  private final Map<String, Entry> entries = new HashMap<>();
  private final DueQueue queue;
  private final ResolutionHealth health = new ResolutionHealth();
  private int failing;
  private boolean active;
  private long lastReading;
  private long elapsed;

  // Used only by the thread that ticks.
  private long leaseAt;
  private boolean leased;
  private long scanAt;
  private @Nullable String cursor;
  private NameRecords.Counter counter = new NameRecords.Counter(0, 0);
  private long scanned;

  /// @param shared whether other servers write to the store
  /// @param executor runs the attempts, whose number this class limits
  public NameScheduler(
      Services services,
      NameResolver resolver,
      TrackingLimits limits,
      BooleanSupplier shared,
      Executor executor,
      RandomGenerator random) {
    this.services = services;
    this.records = new NameRecords(services.registry());
    this.resolver =
        new ChainResolver(resolver, services.pins(), limits.timeout(), services.clock());
    this.updater = new NameUpdater(services, records);
    this.writer = new VersionWriter(services, records);
    this.shared = shared;
    this.executor = executor;
    this.random = random;
    this.queue = new DueQueue(limits.concurrency());
    this.lease = Lease.of(services.registry(), "tracked-names", services.clock(), LEASE_TERM);
    this.lastReading = services.clock().millis();
  }

  /// Returns milliseconds that never decrease, so that a clock that is set back delays nothing.
  private synchronized long now() {
    long reading = services.clock().millis();
    elapsed += Math.max(0, reading - lastReading);
    lastReading = reading;
    return elapsed;
  }

  /// Starts the attempts that are due, and returns the delay before the next call.
  public Duration tick() {
    boolean wasActive = isActive();
    if (!setActive(!services.work().restoreMark().isCopy() && hasLease())) {
      return TICK;
    }
    if (!wasActive) {
      cursor = null;
      scanAt = 0;
    }
    scanPage();
    if (shared.getAsBoolean()) {
      readWakeUps();
    }
    dispatch();
    return cursor == null ? TICK : Duration.ZERO;
  }

  private boolean hasLease() {
    if (!shared.getAsBoolean()) {
      return true;
    }
    if (now() >= leaseAt) {
      leased = false;
      try {
        leased = !records.page("", 1).isEmpty() && lease.claim() != Lease.Claim.DENIED;
      } finally {
        leaseAt = now() + LEASE_POLL.toMillis();
      }
    }
    return leased;
  }

  private synchronized boolean isActive() {
    return active;
  }

  private synchronized boolean setActive(boolean next) {
    if (!next) {
      entries.keySet().stream().toList().forEach(this::forget);
      health.reset();
    }
    active = next;
    return next;
  }

  /// Starts no further attempts. Call it after the last [#tick].
  public void stop() {
    setActive(false);
  }

  private void scanPage() {
    if (cursor == null) {
      if (now() < scanAt) {
        return;
      }
      counter = records.counter();
      scanned = 0;
      cursor = "";
    }
    List<TrackedName> page = records.page(cursor, PAGE);
    page.forEach(this::load);
    scanned += page.size();
    cursor = page.size() < PAGE ? null : page.getLast().id();
    if (cursor == null) {
      scanAt = now() + SCAN_INTERVAL.toMillis();
      records.correctCount(counter, scanned);
    }
  }

  private synchronized void load(TrackedName name) {
    if (!entries.containsKey(name.id())) {
      Entry entry = add(name);
      Instant attempted = name.resolution().attempted();
      if (attempted != null) {
        long interval = name.settings().interval().toMillis();
        long left = attempted.toEpochMilli() + interval - services.clock().millis();
        long spread = random.nextLong(Math.min(interval, DELAY_MAX.toMillis()));
        entry.resolveAt = now() + Math.clamp(left, spread, interval);
      }
      enqueue(name.id(), entry, name.refresh() || isUnsettled(name) ? now() : Long.MAX_VALUE);
    }
  }

  private Entry add(TrackedName name) {
    Entry entry = new Entry(name.owner());
    entry.resolved = name.resolution().attempted() != null;
    entries.put(name.id(), entry);
    setFailures(entry, name.resolution().error() == null ? 0 : 1);
    return entry;
  }

  private void setFailures(Entry entry, int failures) {
    failing += Integer.signum(failures) - Integer.signum(entry.failures);
    entry.failures = failures;
  }

  private synchronized void forget(String id) {
    Entry entry = entries.remove(id);
    if (entry != null) {
      setFailures(entry, 0);
      queue.remove(id);
    }
    if (entries.isEmpty()) {
      health.reset();
    }
  }

  /// Schedules a name that a client has created or changed.
  void wake(TrackedName name) {
    if (!wakeIfActive(name) && shared.getAsBoolean()) {
      WAKEUPS.put(services.registry(), name.id(), new Marker());
    }
    dispatch();
  }

  private synchronized boolean wakeIfActive(TrackedName name) {
    if (active) {
      Entry known = entries.get(name.id());
      Entry entry = known == null ? add(name) : known;
      entry.woken = true;
      if (!entry.running) {
        enqueue(name.id(), entry, Long.MAX_VALUE);
      }
    }
    return active;
  }

  private void readWakeUps() {
    for (String id : WAKEUPS.list(services.registry(), "", PAGE).keySet()) {
      WAKEUPS.remove(services.registry(), id);
      TrackedName name = records.find(id);
      if (name != null) {
        wakeIfActive(name);
      }
    }
  }

  /// Notes that a name has been deleted.
  synchronized void deleted(String id) {
    Entry entry = entries.get(id);
    if (entry != null && !entry.running && !entry.woken) {
      forget(id);
    }
  }

  private void enqueue(String id, Entry entry, long checkAt) {
    if (entry.woken) {
      // A client that refreshes in a loop causes one attempt per tick.
      entry.resolveAt = entry.startedAt + TICK.toMillis();
    }
    Lane lane = entry.failures > 0 ? Lane.FAILING : entry.resolved ? Lane.HEALTHY : Lane.NEW;
    queue.put(
        checkAt < entry.resolveAt
            ? new Task(id, entry.owner, Lane.CHECK, checkAt)
            : new Task(id, entry.owner, lane, entry.resolveAt));
  }

  private synchronized void dispatch() {
    for (Task task : queue.start(now())) {
      Entry entry = entries.get(task.id());
      if (entry != null) {
        entry.running = true;
        entry.woken = false;
        entry.startedAt = now();
        executor.execute(() -> run(task, entry));
      }
    }
  }

  private void run(Task task, Entry entry) {
    Long checkAt = now() + AFTER_STORE_ERROR.toMillis();
    try {
      checkAt = attempt(task, entry);
    } catch (ProblemException e) {
      seldom.say(
          e.problem().code(),
          more -> LOG.log(Logger.Level.WARNING, "cannot update a tracked name" + more, e));
    } finally {
      finish(task, entry, checkAt);
    }
  }

  /// Returns the time of the name's next check, or null if the name no longer exists.
  private @Nullable Long attempt(Task task, Entry entry) {
    TrackedName name = records.find(task.id());
    if (name == null) {
      return null;
    }
    Owner owner = services.owners().find(services.owners().nameOf(name.owner()));
    if (owner == null || owner.number() != name.owner() || owner.leaving()) {
      if (services.departures().stays(name.owner())) {
        return now() + AFTER_STORE_ERROR.toMillis();
      }
      records.update(name.id(), _ -> null);
      return null;
    }
    if (owner.suspended()) {
      postpone(entry, min(name.settings().interval(), DELAY_MAX));
      return Long.MAX_VALUE;
    }
    if (name.removal() != Removal.NONE) {
      postpone(entry, DELAY_MAX);
    } else if (task.lane() != Lane.CHECK) {
      Resolution result = resolver.resolve(name.path(), name.resolution());
      if (!resolved(name, entry, result)) {
        return Long.MAX_VALUE;
      }
      name = updater.store(name, result);
    } else if (name.refresh()) {
      postpone(entry, Duration.ZERO);
    }
    name = name == null ? null : writer.settle(name);
    if (name == null) {
      return null;
    }
    return isUnsettled(name) ? now() + checkDelay(name) : Long.MAX_VALUE;
  }

  private synchronized void postpone(Entry entry, Duration delay) {
    entry.resolveAt = now() + delay.toMillis();
  }

  /// Schedules the next resolution. Returns false if this server has stopped tracking the name.
  @SuppressWarnings("ReferenceEquality") // An entry is replaced if the lease is lost and regained.
  private synchronized boolean resolved(TrackedName name, Entry entry, Resolution result) {
    if (entries.get(name.id()) != entry) {
      return false;
    }
    health.record(name.id(), result, now());
    entry.resolved = true;
    entry.attempted = result.attempted();
    Duration interval = name.settings().interval();
    Duration delay = interval;
    if (result.error() == null) {
      entry.succeeded = result.succeeded();
      setFailures(entry, 0);
    } else {
      Duration last = interval.compareTo(LAST_RETRY) > 0 ? interval : LAST_RETRY;
      delay = Backoff.delay(min(interval, FIRST_RETRY), last, entry.failures);
      setFailures(entry, entry.failures + 1);
    }
    postpone(entry, new Backoff(delay, delay, random).around(delay));
    return true;
  }

  private static Duration min(Duration first, Duration second) {
    return first.compareTo(second) <= 0 ? first : second;
  }

  /// Returns whether a name can make progress without another resolution.
  private static boolean isUnsettled(TrackedName name) {
    Versions versions = name.versions();
    Resolution.Target target = name.resolution().target();
    return name.removal() != Removal.NONE
        || versions.pending() != null
        || versions.creation() != null
        || !versions.obsolete().isEmpty()
        || versions.complete().size() > name.settings().keep()
        || (versions.rejections().isEmpty()
            && (versions.retained() != null
                || (target != null && versions.find(target.cid()) == null)));
  }

  /// A version that takes long to pin is checked less and less often.
  private long checkDelay(TrackedName name) {
    long newest =
        name.versions().all().stream()
            .mapToLong(version -> version.request().millis())
            .max()
            .orElse(name.created().toEpochMilli());
    long age = Math.abs(services.clock().millis() - newest);
    return Math.clamp(age / 10, TICK.toMillis() / 2, DELAY_MAX.toMillis());
  }

  @SuppressWarnings("ReferenceEquality") // An entry is replaced if the lease is lost and regained.
  private synchronized void finish(Task task, Entry entry, @Nullable Long checkAt) {
    queue.finish(task);
    entry.running = false;
    if (entries.get(task.id()) == entry) {
      if (checkAt == null && !entry.woken) {
        forget(task.id());
      } else {
        long next = checkAt == null ? Long.MAX_VALUE : checkAt;
        if (entry.resolveAt <= entry.startedAt && next != Long.MAX_VALUE) {
          // The attempt failed before it resolved the name.
          entry.resolveAt = next;
        }
        enqueue(task.id(), entry, next);
      }
    }
    dispatch();
  }

  /// Adds the times of the attempts that this server has not stored.
  synchronized Resolution withRecentTimes(TrackedName name) {
    Resolution stored = name.resolution();
    Entry entry = entries.get(name.id());
    return entry == null || stored.attempted() == null || name.refresh()
        ? stored
        : new Resolution(
            stored.target(),
            stored.marks(),
            later(stored.attempted(), entry.attempted),
            stored.succeeded() == null ? null : later(stored.succeeded(), entry.succeeded),
            stored.error());
  }

  private static @Nullable Instant later(@Nullable Instant first, @Nullable Instant second) {
    return first == null || (second != null && second.isAfter(first)) ? second : first;
  }

  public synchronized Status status() {
    return new Status(
        entries.size(),
        failing,
        queue.overdue(),
        health.successes,
        health.failures,
        health.outage(now()));
  }
}
