package dev.pinfold.pins.documents;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.ReadView;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.usage.Usage;
import dev.pinfold.pins.usage.UsageChange;
import dev.pinfold.pins.usage.UsageCounters;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The usage counters of the embedded store: [CounterSet#USAGE], [CounterSet#DAYS], and these:
///
/// ```
/// usage/bytes                                the total
/// usage-recount                              the ordinal of the Recount that is due
/// usage-check                                the counted requests and replicas, see checksum
/// usage-internal                             the counted internal requests
/// usage-class-check                          like usage-check, for the class accounts
/// ```
///
/// The last three exist only in format 4.
///
/// Older versions maintain the counters of requests and placements, but not these. If `usage-check`
/// disagrees with them, such a version has written to the store, and the pins are counted again.
/// `usage-internal` does the same for the release that billed no retentions, and
/// `usage-class-check` for those without storage classes. No such version opens format 5, so the
/// switch replaces these three counters with their verdict.
///
/// Changes can cancel out in these checks, so a rollback that the engine detects also causes a
/// recount.
final class DocumentUsage implements UsageCounters {

  private static final String CURRENT = "usage/";
  private static final String RECOUNT = "usage-recount";
  private static final String TOTAL = CURRENT + "bytes";
  private static final String CHECK = "usage-check";
  private static final String INTERNAL = "usage-internal";
  private static final String CLASS_CHECK = "usage-class-check";

  /// Records per transaction when days are deleted.
  private static final int FORGET_MAX = 10_000;

  /// Whether the pins must be counted again. The ordinals are stored.
  private enum Recount {
    NONE,
    /// The corrections apply to all days that are still open.
    UNDATED,
    /// The older version kept the ledger, which undated corrections would rewrite from midnight.
    FROM_NOW
  }

  private final Database database;
  private final PeerAliases aliases;
  private final PinRecords records;
  private final Clock clock;
  private volatile boolean complete;

  DocumentUsage(Database database, PeerAliases aliases, Clock clock, PinRecords records) {
    this.records = records;
    this.aliases = aliases;
    this.clock = clock;
    this.database = database;
  }

  /// Collects the updates of the usage counters in one transaction.
  static final class Deltas {

    private final Map<Integer, Usage> current = new HashMap<>();
    private final Map<String, long[]> days = new HashMap<>();
    private long total;

    /// Counts the change of a pin.
    ///
    /// @param at the time of a command, or null if the pin comes from another store
    void add(@Nullable Pin before, @Nullable Pin after, @Nullable Instant at) {
      total += Usage.storedBytes(after) - Usage.storedBytes(before);
      Usage.counterDifferences(before, after)
          .forEach((owner, difference) -> {
            current.merge(owner, difference, Usage::plus);
            if (at != null) {
              addToDay(owner, difference, at);
            }
          });
    }

    Set<Integer> accounts() {
      return current.keySet();
    }

    private void addToDay(int owner, Usage difference, Instant at) {
      addToDay(subject(owner, UsageChange.dayOf(at)), UsageChange.of(difference, at).values(), 1);
    }

    private void addToDay(String subject, long[] values, int sign) {
      long[] sums = days.computeIfAbsent(subject, _ -> CounterSet.DAYS.zeros());
      for (int i = 0; i < sums.length; i++) {
        sums[i] += sign * values[i];
      }
    }

    void addTo(DatabaseTransaction transaction, PeerAliases aliases) {
      transaction.add(TOTAL, total);
      current.forEach((owner, usage) ->
          CounterSet.USAGE.add(
              transaction, aliases, owner.toString(), new long[] {usage.pins(), usage.bytes()}));
      days.forEach((subject, values) -> CounterSet.DAYS.add(transaction, aliases, subject, values));
    }
  }

  private static long checksum(long requests, long replicas) {
    return requests + (replicas << Integer.SIZE);
  }

  private static String subject(int owner, LocalDate day) {
    return day.toEpochDay() + "/" + owner;
  }

  private static Usage current(ReadView view, int owner) {
    long[] values = CounterSet.USAGE.ofOwner(view, owner);
    return new Usage(values[0], values[1]);
  }

  @Override
  public Usage of(int owner) {
    try (ReadView view = database.readView()) {
      return current(view, owner).atLeastZero();
    }
  }

  @Override
  public long totalBytes() {
    try (ReadView view = database.readView()) {
      return Math.max(0, view.counter(TOTAL));
    }
  }

  @Override
  public Reading read(int owner, LocalDate first, LocalDate last) {
    try (ReadView view = database.readView()) {
      List<UsageChange> changes = new ArrayList<>();
      for (LocalDate day = first; !day.isAfter(last); day = day.plusDays(1)) {
        long[] values = CounterSet.DAYS.read(view, subject(owner, day), UnaryOperator.identity());
        changes.add(UsageChange.of(values));
      }
      return new Reading(current(view, owner), changes, true);
    }
  }

  @Override
  public synchronized void install(int owner, LocalDate day, UsageChange change) {
    Deltas deltas = new Deltas();
    deltas.addToDay(subject(owner, day), change.values(), 1);
    deltas.addToDay(subject(owner, day), read(owner, day, day).changes().getFirst().values(), -1);
    addDays(deltas);
  }

  /// Commits the collected changes of days, and clears them.
  private void addDays(Deltas deltas) {
    if (!deltas.days.isEmpty()) {
      database.transact(transaction -> {
        deltas.addTo(transaction, aliases);
        return true;
      });
      deltas.days.clear();
    }
  }

  @Override
  public boolean isComplete() {
    if (!complete) {
      try (ReadView view = database.readView()) {
        complete = recount(view) == Recount.NONE;
      }
    }
    return complete;
  }

  /// Schedules a recount, because an earlier release has written to the store.
  void invalidate() {
    if (database.counter(CHECK) != 0 && database.counter(RECOUNT) == 0) {
      database.transact(transaction -> {
        transaction.add(RECOUNT, Recount.FROM_NOW.ordinal());
        return true;
      });
    }
  }

  private static Recount recount(ReadView view) {
    if (FormatStage.of(view) != FormatStage.OLD) {
      return Recount.values()[(int) view.counter(RECOUNT)];
    }
    long expected = expectedChecksum(view);
    if (view.counter(CHECK) != expected) {
      return Recount.UNDATED;
    }
    long internal =
        Arrays.stream(CounterSet.REQUESTS.ofOwner(view, RequestId.RETENTION_OWNER)).sum();
    boolean classesAgree = view.counter(CLASS_CHECK) == expected || !hasClassAccounts(view);
    return classesAgree && view.counter(RECOUNT) == 0 && view.counter(INTERNAL) == internal
        ? Recount.NONE
        : Recount.FROM_NOW;
  }

  private static long expectedChecksum(ReadView view) {
    long[] requests = {0};
    CounterSet.REQUESTS.forEachOld(view, counter -> requests[0] += counter.value());
    return checksum(
        requests[0],
        view.counter(CounterSet.PLACEMENTS.oldName("", PlacementStatus.PINNED.number())));
  }

  private static boolean hasClassAccounts(ReadView view) {
    boolean[] any = {false};
    view.counters(CURRENT + '-', (_, _) -> any[0] = true);
    return any[0];
  }

  /// Replaces the checks of format 4 with their verdict.
  static void switchFormat(ReadView view, DatabaseTransaction transaction) {
    clearChecks(view, transaction);
    transaction.add(RECOUNT, recount(view).ordinal());
  }

  private static void clearChecks(ReadView view, DatabaseTransaction transaction) {
    for (String name : List.of(CHECK, CLASS_CHECK, INTERNAL, RECOUNT)) {
      transaction.add(name, -view.counter(name));
    }
  }

  /// Counts the pins of a snapshot, and adds the difference from the counters of that snapshot.
  /// Additions commute, so concurrent commands do not affect the result.
  @Override
  public synchronized void settle(BooleanSupplier cancelled) {
    if (isComplete()) {
      return;
    }
    try (ReadView view = database.readView();
        DocumentCursor cursor = view.scan(DocumentPinStore.PINS, null)) {
      Deltas corrections = new Deltas();
      while (cursor.next()) {
        if (cancelled.getAsBoolean()) {
          return;
        }
        corrections.add(
            null, records.decode(Cid.parse(cursor.id()), cursor.read(), view::read), null);
      }
      corrections.total -= view.counter(TOTAL);
      CounterSet.USAGE.forEach(
          view,
          aliases,
          (owner, values) ->
              corrections.current.merge(
                  Integer.valueOf(owner), new Usage(-values[0], -values[1]), Usage::plus));
      if (recount(view) == Recount.FROM_NOW) {
        Instant now = clock.instant();
        corrections.current.forEach((owner, usage) -> corrections.addToDay(owner, usage, now));
      }
      database.transact(transaction -> {
        clearChecks(view, transaction);
        corrections.addTo(transaction, aliases);
        return true;
      });
    }
  }

  @Override
  public synchronized void forget(LocalDate day) {
    Deltas deltas = new Deltas();
    try (ReadView view = database.readView()) {
      CounterSet.DAYS.forEach(
          view,
          aliases,
          (subject, values) -> {
            if (Long.parseLong(subject, 0, subject.indexOf('/'), 10) <= day.toEpochDay()) {
              deltas.addToDay(subject, values, -1);
            }
            if (deltas.days.size() == FORGET_MAX) {
              addDays(deltas);
            }
          });
    }
    addDays(deltas);
  }
}
