package dev.pinfold.pins.service;

import dev.pinfold.base.PeriodicTask;
import dev.pinfold.model.Tier;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.background.Duty;
import dev.pinfold.pins.background.Ranges;
import dev.pinfold.pins.classes.ClassRecords;
import dev.pinfold.pins.classes.OwnerClasses;
import dev.pinfold.pins.egress.EgressLedger;
import dev.pinfold.pins.records.RoutineWrites;
import dev.pinfold.pins.service.LedgerRecords.Progress;
import dev.pinfold.pins.service.LedgerRecords.State;
import dev.pinfold.pins.usage.LedgerClock;
import dev.pinfold.pins.usage.Usage;
import dev.pinfold.pins.usage.UsageChange;
import dev.pinfold.pins.usage.UsageCounters;
import java.lang.System.Logger;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The byte-seconds and pin-seconds of each owner number and UTC day.
///
/// Open days are computed from the store's [UsageCounters], backwards from the current usage.
/// Nothing is sampled, so outages and failovers do not affect the result. Shortly after midnight, a
/// background task closes the past days by writing them to [LedgerRecords].
///
/// Days reopen if the [LedgerClock] shows that they were closed too early. A change that a wrong
/// clock dated to a closed or future day is only in the current usage, so it counts from the first
/// open day.
///
/// Each server closes the days of the owners in its ranges, and the last one to finish moves the
/// first open day. Closing a day again has no further effect.
///
/// Thread-safe.
public final class UsageLedger {

  private static final Logger LOG = System.getLogger(UsageLedger.class.getName());

  /// How long a day stays open after its end, for commands in flight and for clock differences.
  private static final Duration GRACE = Duration.ofMinutes(10);

  private static final Duration INTERVAL = Duration.ofMinutes(1);

  /// Changes under a wrong clock are corrected only if the ledger has read that clock.
  private static final Duration CLOCK_POLL = Duration.ofSeconds(1);

  /// How long a reopening raises an alert, and delays the acceptance of another jump.
  private static final Duration REOPENED_FOR = Duration.ofDays(1);

  /// A jump of this server's clock from the ledger's time, which has not been accepted yet.
  private record Jump(Instant from, Instant to) {}

  private final PinStore store;
  private final Ranges ranges;
  private final QuotaFailures quotaFailures;
  private final OwnerClasses classes;
  private final LedgerRecords records;
  private final EgressLedger egress;
  private final Clock clock;
  private volatile Map<String, String> alerts = Map.of();
  private @Nullable Jump jump;

  public UsageLedger(Services services) {
    this.store = services.store();
    this.ranges = services.ranges();
    this.quotaFailures = services.quotaFailures();
    this.classes = services.classes();
    this.records = new LedgerRecords(services.registry());
    this.egress = new EgressLedger(services.registry());
    this.clock = services.clock();
  }

  /// Returns the extent of the ledger.
  public Progress progress() {
    Progress progress = records.progress();
    LocalDate today = UsageChange.dayOf(clock.instant());
    return progress == null ? new Progress(today, today) : progress;
  }

  /// Returns an owner's days with usage from `first` to `last` inclusive, in order.
  ///
  /// @param progress a result of [#progress()]
  public List<UsageDay> days(int owner, LocalDate first, LocalDate last, Progress progress) {
    return days(owner, first, last, progress, clock.instant());
  }

  /// An owner's days in total, per storage class and per tier. Some usage may have neither.
  public record Breakdown(
      List<UsageDay> total,
      SortedMap<String, List<UsageDay>> classes,
      Map<Tier, List<UsageDay>> tiers) {}

  /// Returns an owner's days in total, per class and per tier, all up to the same instant.
  public Breakdown breakdown(int owner, LocalDate first, LocalDate last, Progress progress) {
    Instant now = clock.instant();
    SortedMap<String, List<UsageDay>> byClass = new TreeMap<>();
    Map<Tier, List<UsageDay>> byTier = new EnumMap<>(Tier.class);
    classes
        .of(owner)
        .accounts()
        .forEach((name, account) -> {
          List<UsageDay> days = days(account, first, last, progress, now);
          Tier tier = ClassRecords.tierOf(name);
          if (tier == null) {
            byClass.put(name, days);
          } else {
            byTier.put(tier, days);
          }
        });
    return new Breakdown(days(owner, first, last, progress, now), byClass, byTier);
  }

  private List<UsageDay> days(
      int owner, LocalDate first, LocalDate last, Progress progress, Instant now) {
    SortedMap<LocalDate, UsageDay> days = new TreeMap<>();

    if (!last.isBefore(progress.firstOpen())) {
      openDays(owner, progress, now).forEach(day -> days.put(day.day(), day));
    }
    YearMonth month = YearMonth.from(first.isBefore(progress.since()) ? progress.since() : first);
    for (; !month.isAfter(YearMonth.from(last)); month = month.plusMonths(1)) {
      records.days(owner, month).stream()
          .filter(day -> day.day().isBefore(progress.firstOpen()))
          .forEach(day -> days.put(day.day(), day));
    }
    return List.copyOf(days.subMap(first, last.plusDays(1)).values());
  }

  private List<UsageDay> openDays(int owner, Progress progress, Instant now) {
    LocalDate today = UsageChange.dayOf(now);
    LocalDate day = progress.firstOpen();
    UsageCounters.Reading reading = store.usage().read(owner, day, today);
    Usage start = reading.current();
    for (UsageChange change : reading.changes()) {
      start = start.minus(change.net());
    }
    if (!reading.consistent() && day.isAfter(progress.since())) {
      start = closingUsage(owner, day.minusDays(1));
    }
    List<UsageDay> days = new ArrayList<>();
    for (UsageChange change : reading.changes()) {
      long end = (day.toEpochDay() + 1) * UsageChange.DAY_SECONDS;
      UsageDay usage = UsageDay.of(day, start, change, Math.max(0, end - now.getEpochSecond()));
      if (!usage.isEmpty()) {
        days.add(usage);
      }
      start = start.plus(change.net());
      day = day.plusDays(1);
    }
    return days;
  }

  private Usage closingUsage(int owner, LocalDate closed) {
    return records.days(owner, YearMonth.from(closed)).stream()
        .filter(day -> day.day().equals(closed))
        .map(UsageDay::end)
        .findFirst()
        .orElse(Usage.ZERO);
  }

  /// Returns the messages of the alerts that the last [#closeDays] found, by name. Does not block.
  public Map<String, String> alerts() {
    return alerts;
  }

  /// Accepts this server's clock as correct, and reopens today and all later days.
  ///
  /// @return false if today was open
  public synchronized boolean reopen() {
    Instant now = clock.instant();
    if (!records.startAt(now).isRecorded(UsageChange.dayOf(now))) {
      return false;
    }
    State state = records.update(old -> old.returnTo(now));
    alerts = alertsOf(state, now);
    discardFutureChanges(state, () -> false);
    return true;
  }

  private static boolean isClosed(State state, Instant time) {
    return UsageChange.dayOf(time).isBefore(state.progress().firstOpen());
  }

  private static boolean wasJustReopened(State state) {
    return state.reopened() != null
        && state.clock().seen().isBefore(state.reopened().plus(REOPENED_FOR));
  }

  /// Returns the state after a clock reading.
  private State observe(State state, Instant now) {
    LedgerClock stored = state.clock();
    if (stored.skipsTo(now) && wasJustReopened(state)) {
      // Servers whose clocks disagree would close and reopen the same days in turn.
      // The later clock therefore waits until no other server advances the ledger's time.
      if (jump == null || !jump.from().equals(stored.seen()) || now.isBefore(jump.to())) {
        jump = new Jump(stored.seen(), now);
      }
      if (now.isBefore(jump.to().plus(LedgerClock.STEP_MAX))) {
        return state.with(stored.withChangesAt(now));
      }
    }
    if (stored.isCorrectedBy(now)) {
      return state.returnTo(now);
    }
    // A stored reading also discards the changes from a clock that was ahead.
    return now.isBefore(
            stored.seen().plus(stored.aheadThrough() == null ? LedgerClock.TICK : Duration.ZERO))
        ? state
        : state.with(stored.advanceTo(now));
  }

  /// Stores a clock reading if one is due, and updates the alerts.
  private State readClock(Instant now, BooleanSupplier cancelled) {
    State before = records.startAt(now);
    State proposed = observe(before, now);
    State state = proposed.equals(before) ? before : replace(before, proposed);
    Map<String, String> firing = alertsOf(state, now);
    firing.forEach((name, message) -> {
      if (!alerts.containsKey(name)) {
        LOG.log(Logger.Level.WARNING, message);
      }
    });
    alerts = firing;
    // Only the server that stored the reading discards, because two would subtract twice.
    if (state.clock().seen().equals(now)) {
      discardFutureChanges(state, cancelled);
    }
    return state;
  }

  /// Stores a state unless another server has changed the previous one, and returns the result.
  private State replace(State before, State proposed) {
    Supplier<State> update = () -> records.update(old -> old.equals(before) ? proposed : old);
    return before.clock().isPlain() && proposed.clock().isPlain()
        ? RoutineWrites.get(update)
        : update.get();
  }

  private static Map<String, String> alertsOf(State state, Instant now) {
    Map<String, String> firing = new TreeMap<>();
    if (wasJustReopened(state)) {
      firing.put(
          "usage_days_reopened",
          "a clock that was ahead closed days of the usage ledger too early; they were reopened at "
              + state.reopened()
              + ". Repeat the usage reports that were created with the wrong clock");
    }
    if (isClosed(state, now)) {
      firing.put(
          "usage_clock_wrong",
          "this server's date is before the first open day of the usage ledger, "
              + state.progress().firstOpen()
              + ". Correct the clock; if it is correct, run `pinfold owner reopen-usage`");
    } else if (state.clock().skipsTo(now)) {
      firing.put(
          "usage_clock_wrong",
          "this server's clock is ahead of the usage ledger's time, "
              + state.clock().seen()
              + ", so it closes no days yet. Check the clocks of all servers");
    }
    return Collections.unmodifiableMap(firing);
  }

  /// Deletes the changes that are dated to future days, where they would count a second time.
  private void discardFutureChanges(State state, BooleanSupplier cancelled) {
    LocalDate last = state.clock().aheadThrough();
    if (last == null) {
      return;
    }
    for (int owner : records.numbers()) {
      if (cancelled.getAsBoolean()) {
        return;
      }
      LocalDate day = UsageChange.dayOf(clock.instant().plus(GRACE)).plusDays(1);
      for (UsageChange change : store.usage().read(owner, day, last).changes()) {
        if (!change.equals(UsageChange.NONE)) {
          store.usage().install(owner, day, UsageChange.NONE);
        }
        day = day.plusDays(1);
      }
    }
    records.update(old -> old.with(old.clock().withoutChangesThrough(last)));
  }

  /// Starts the ledger if necessary, reopens days that were closed too early, and closes the days
  /// that have ended. Days stay open while the store's counters are incomplete.
  ///
  /// @param cancelled ends the work early; a later call repeats it
  public synchronized void closeDays(BooleanSupplier cancelled) {
    Instant now = clock.instant();
    State state = readClock(now, cancelled);
    Progress progress = state.progress();
    LocalDate firstOpen = UsageChange.dayOf(now.minus(GRACE));
    boolean due = firstOpen.isAfter(progress.firstOpen()) && !state.clock().skipsTo(now);
    UsageCounters counters = store.usage();
    if (due || !counters.isComplete()) {
      counters.settle(cancelled);
    }
    if (!due || !counters.isComplete()) {
      return;
    }
    for (KeyRange range : ranges.held(Duty.HOUSEKEEPING)) {
      if (records.firstUnrecorded(List.of(range), state).isBefore(firstOpen)) {
        if (!records.beginClosing(firstOpen.minusDays(1), state.generation())) {
          return;
        }
        for (int owner : records.numbers()) {
          if (cancelled.getAsBoolean()) {
            return;
          }
          if (range.containsOwner(owner)) {
            // Commands may run meanwhile, so the counters are read up to the current day.
            closeDays(owner, state, firstOpen, Collections.max(List.of(now, clock.instant())));
          }
        }
        records.markClosed(range, state, firstOpen);
      }
    }
    LocalDate reached =
        Collections.min(List.of(firstOpen, records.firstUnrecorded(ranges.all(), state)));
    if (!reached.isAfter(progress.firstOpen())) {
      return;
    }
    LocalDate uncertain = records.advance(reached, state.generation()).clock().firstUncertainDay();
    // A concurrent report may still compute the days that were just closed.
    counters.forget(Collections.min(List.of(uncertain, progress.firstOpen())).minusDays(1));
    quotaFailures.forgetExpired();
  }

  private void closeDays(int owner, State state, LocalDate firstOpen, Instant now) {
    Map<YearMonth, List<UsageDay>> ended =
        openDays(owner, state.progress(), now).stream()
            .filter(day -> day.day().isBefore(firstOpen))
            .collect(Collectors.groupingBy(day -> YearMonth.from(day.day())));
    YearMonth month = YearMonth.from(state.progress().firstOpen());
    for (; month.atDay(1).isBefore(firstOpen); month = month.plusMonths(1)) {
      records.add(owner, month, ended.getOrDefault(month, List.of()), state);
    }
    egress.close(owner, state.progress().firstOpen(), firstOpen);
  }

  /// Closes days in the background, and returns the action that stops it.
  public Runnable start() {
    AtomicBoolean stopped = new AtomicBoolean();
    AtomicReference<Instant> lastRun = new AtomicReference<>(Instant.EPOCH);
    PeriodicTask task =
        new PeriodicTask(
            "usage-ledger",
            () -> {
              // By the wall clock, so that the ledger observes each of its jumps.
              Instant now = clock.instant();
              if (Duration.between(lastRun.get(), now).abs().compareTo(INTERVAL) >= 0) {
                closeDays(stopped::get);
                lastRun.set(now);
              }
              return CLOCK_POLL;
            },
            INTERVAL);
    task.start();
    return () -> {
      stopped.set(true);
      task.finish();
    };
  }
}
