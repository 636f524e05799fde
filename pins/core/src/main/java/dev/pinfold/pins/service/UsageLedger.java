package dev.pinfold.pins.service;

import dev.pinfold.base.PeriodicTask;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.service.LedgerRecords.Progress;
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
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/// The byte-seconds and pin-seconds of each owner number and UTC day.
///
/// Open days are computed from the store's [UsageCounters], backwards from the current usage.
/// Nothing is sampled, so outages and failovers do not affect the result. Shortly after midnight, a
/// background task closes the past days by writing them to [LedgerRecords].
///
/// Thread-safe. Several servers may close the same day.
public final class UsageLedger {

  private static final Logger LOG = System.getLogger(UsageLedger.class.getName());

  /// How long a day stays open after its end, for commands in flight and for clock differences.
  private static final Duration GRACE = Duration.ofMinutes(10);

  private static final Duration INTERVAL = Duration.ofMinutes(1);

  private final PinStore store;
  private final QuotaFailures quotaFailures;
  private final Owners owners;
  private final LedgerRecords records;
  private final Clock clock;

  public UsageLedger(Services services) {
    this.store = services.store();
    this.quotaFailures = services.quotaFailures();
    this.owners = services.owners();
    this.records = new LedgerRecords(services.registry());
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
    SortedMap<LocalDate, UsageDay> days = new TreeMap<>();
    // The counters are read first. If a day is closed meanwhile, its record replaces their result.
    if (!last.isBefore(progress.firstOpen())) {
      openDays(owner, progress).forEach(day -> days.put(day.day(), day));
    }
    YearMonth month = YearMonth.from(first.isBefore(progress.since()) ? progress.since() : first);
    for (; !month.isAfter(YearMonth.from(last)); month = month.plusMonths(1)) {
      records.days(owner, month).forEach(day -> days.put(day.day(), day));
    }
    return List.copyOf(days.subMap(first, last.plusDays(1)).values());
  }

  private List<UsageDay> openDays(int owner, Progress progress) {
    Instant now = clock.instant();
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

  /// Starts the ledger if necessary, and closes the days that have ended. Days stay open while the
  /// store's counters are incomplete.
  ///
  /// @param cancelled ends the work early; the next call repeats it
  public void closeDays(BooleanSupplier cancelled) {
    Progress progress = records.progress();
    if (progress == null) {
      progress = records.advance(UsageChange.dayOf(clock.instant()));
    }
    LocalDate firstOpen = UsageChange.dayOf(clock.instant().minus(GRACE));
    boolean due = firstOpen.isAfter(progress.firstOpen());
    UsageCounters counters = store.usage();
    if (due || !counters.isComplete()) {
      counters.settle(cancelled);
    }
    if (!due || !counters.isComplete()) {
      return;
    }
    for (int owner = owners.lastNumber(); owner > 0; owner--) {
      if (cancelled.getAsBoolean()) {
        return;
      }
      closeDays(owner, progress, firstOpen);
    }
    records.advance(firstOpen);
    counters.forget(firstOpen.minusDays(1));
    quotaFailures.forgetExpired();
  }

  private void closeDays(int owner, Progress progress, LocalDate firstOpen) {
    openDays(owner, progress).stream()
        .filter(day -> day.day().isBefore(firstOpen))
        .collect(Collectors.groupingBy(day -> YearMonth.from(day.day())))
        .forEach((month, days) -> records.add(owner, month, days));
  }

  /// Closes days in the background, and returns the action that stops it.
  public Runnable start() {
    AtomicBoolean stopped = new AtomicBoolean();
    PeriodicTask task =
        new PeriodicTask(
            Thread.ofPlatform().name("usage-ledger").daemon(),
            () -> {
              closeDays(stopped::get);
              return INTERVAL;
            },
            failure -> {
              LOG.log(Logger.Level.WARNING, "cannot update the usage ledger; retrying", failure);
              return INTERVAL;
            });
    task.start();
    return () -> {
      stopped.set(true);
      task.stop();
      task.join();
    };
  }
}
