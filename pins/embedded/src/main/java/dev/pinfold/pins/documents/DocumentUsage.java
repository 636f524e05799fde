package dev.pinfold.pins.documents;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.ReadView;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.usage.Usage;
import dev.pinfold.pins.usage.UsageChange;
import dev.pinfold.pins.usage.UsageCounters;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// The usage counters of the embedded store. They are engine counters with these names:
///
/// ```
/// usage/<owner>/pins, usage/<owner>/bytes    the current usage of an owner
/// usage/bytes                                the total
/// usage-day/<epoch day>/<owner>/<0 to 4>     the values of a UsageChange
/// usage-check                                the counted requests and replicas, see checksum
/// usage-internal                             the counted internal requests
/// usage-class-check                          like usage-check, for the class accounts
/// ```
///
/// Older versions maintain the counters of requests and placements, but not these. If `usage-check`
/// disagrees with them, such a version has written to the store, and the pins are counted again.
/// `usage-internal` does the same for the release that billed no retentions, and
/// `usage-class-check`
/// for those without storage classes.
final class DocumentUsage implements UsageCounters {

  private static final String CURRENT = "usage/";
  private static final String DAYS = "usage-day/";
  private static final String TOTAL = CURRENT + "bytes";
  private static final String CHECK = "usage-check";
  private static final String INTERNAL = "usage-internal";
  private static final String CLASS_CHECK = "usage-class-check";

  /// Counters per transaction when days are deleted.
  private static final int FORGET_MAX = 10_000;

  private final Database database;
  private final Clock clock;
  private volatile boolean complete;

  DocumentUsage(Database database, Clock clock) {
    this.clock = clock;
    this.database = database;
  }

  /// Collects the updates of the usage counters in one transaction.
  static final class Deltas {
    private record OwnerDay(int owner, LocalDate day) {}

    private final Map<Integer, Usage> current = new HashMap<>();
    private final Map<OwnerDay, long[]> days = new HashMap<>();
    private long total;
    private long check;
    private long internal;

    /// Counts the change of a pin.
    ///
    /// @param at the time of a command, or null if the pin comes from another store
    void add(@Nullable Pin before, @Nullable Pin after, @Nullable Instant at) {
      total += Usage.storedBytes(after) - Usage.storedBytes(before);
      check += checksum(after) - checksum(before);
      internal += internalRequests(after) - internalRequests(before);
      Usage.counterDifferences(before, after)
          .forEach(
              (owner, difference) -> {
                current.merge(owner, difference, Usage::plus);
                if (at != null) {
                  long[] values = UsageChange.of(difference, at).values();
                  long[] sums =
                      days.putIfAbsent(new OwnerDay(owner, UsageChange.dayOf(at)), values);
                  for (int i = 0; sums != null && i < sums.length; i++) {
                    sums[i] += values[i];
                  }
                }
              });
    }

    /// Visits the counters that change, with their increments.
    void forEach(ObjLongConsumer<String> action) {
      ObjLongConsumer<String> changed =
          (name, delta) -> {
            if (delta != 0) {
              action.accept(name, delta);
            }
          };
      changed.accept(TOTAL, total);
      changed.accept(CHECK, check);
      changed.accept(CLASS_CHECK, check);
      changed.accept(INTERNAL, internal);
      current.forEach(
          (owner, usage) -> {
            changed.accept(pins(owner), usage.pins());
            changed.accept(bytes(owner), usage.bytes());
          });
      days.forEach(
          (key, values) -> {
            for (int i = 0; i < values.length; i++) {
              if (values[i] != 0) {
                action.accept(change(key.owner(), key.day(), i), values[i]);
              }
            }
          });
    }
  }

  private static int internalRequests(@Nullable Pin pin) {
    int count = 0;
    for (int i = 0; pin != null && i < pin.requests().size(); i++) {
      count += pin.requests().get(i).id().isRetention() ? 1 : 0;
    }
    return count;
  }

  private static long checksum(@Nullable Pin pin) {
    if (pin == null) {
      return 0;
    }
    long replicas = 0;
    for (Placement placement : pin.placements().values()) {
      replicas += placement.status() == PlacementStatus.PINNED ? 1 : 0;
    }
    return checksum(pin.requests().size(), replicas);
  }

  private static long checksum(long requests, long replicas) {
    return requests + (replicas << Integer.SIZE);
  }

  private static String pins(int owner) {
    return CURRENT + owner + "/pins";
  }

  private static String bytes(int owner) {
    return CURRENT + owner + "/bytes";
  }

  private static String change(int owner, LocalDate day, int value) {
    return DAYS + day.toEpochDay() + '/' + owner + '/' + value;
  }

  private static Usage current(ReadView view, int owner) {
    return new Usage(view.counter(pins(owner)), view.counter(bytes(owner)));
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
        long[] values = new long[UsageChange.VALUES];
        for (int i = 0; i < values.length; i++) {
          values[i] = view.counter(change(owner, day, i));
        }
        changes.add(UsageChange.of(values));
      }
      return new Reading(current(view, owner), changes, true);
    }
  }

  @Override
  public synchronized void install(int owner, LocalDate day, UsageChange change) {
    long[] found = read(owner, day, day).changes().getFirst().values();
    long[] wanted = change.values();
    Map<String, Long> deltas = new HashMap<>();
    for (int i = 0; i < wanted.length; i++) {
      deltas.put(change(owner, day, i), wanted[i] - found[i]);
    }
    add(deltas);
  }

  private void add(Map<String, Long> deltas) {
    deltas.values().removeIf(delta -> delta == 0);
    if (!deltas.isEmpty()) {
      database.transact(
          database.access(),
          transaction -> {
            deltas.forEach(transaction::add);
            return deltas.size();
          });
    }
  }

  @Override
  public boolean isComplete() {
    if (!complete) {
      try (ReadView view = database.readView()) {
        long expected = expectedChecksum(view);
        long[] internal = {0};
        view.counters(
            CounterDeltas.REQUESTS + RequestId.RETENTION_OWNER + '/',
            (_, count) -> internal[0] += count);
        complete =
            view.counter(CHECK) == expected
                && (view.counter(CLASS_CHECK) == expected || !hasClassAccounts(view))
                && view.counter(INTERNAL) == internal[0];
      }
    }
    return complete;
  }

  private static long expectedChecksum(ReadView view) {
    long[] requests = {0};
    view.counters(CounterDeltas.REQUESTS, (_, count) -> requests[0] += count);
    return checksum(
        requests[0], view.counter(CounterDeltas.placements(null, PlacementStatus.PINNED)));
  }

  private static boolean hasClassAccounts(ReadView view) {
    boolean[] any = {false};
    view.counters(CURRENT + '-', (_, _) -> any[0] = true);
    return any[0];
  }

  /// Counts the pins of a snapshot, and adds the difference from the counters of that snapshot.
  /// Additions commute, so concurrent commands do not affect the result.
  @Override
  public synchronized void settle(BooleanSupplier cancelled) {
    if (isComplete()) {
      return;
    }
    Map<String, Long> corrections = new HashMap<>();
    try (ReadView view = database.readView();
        DocumentCursor cursor = view.scan(DocumentPinStore.PINS, null)) {
      Deltas found = new Deltas();
      while (cursor.next()) {
        if (cancelled.getAsBoolean()) {
          return;
        }
        found.add(null, PinDocument.decode(Cid.parse(cursor.id()), cursor.read()), null);
      }
      view.counters(CURRENT, (name, value) -> corrections.put(name, -value));
      corrections.put(CHECK, -view.counter(CHECK));
      corrections.put(INTERNAL, -view.counter(INTERNAL));
      corrections.put(CLASS_CHECK, -view.counter(CLASS_CHECK));
      found.forEach((name, value) -> corrections.merge(name, value, Long::sum));
      if (view.counter(CHECK) == expectedChecksum(view)) {
        // The older version kept the ledger, which undated corrections would rewrite from midnight.
        corrections.putAll(changesOfToday(corrections));
      }
    }
    add(corrections);
  }

  /// Returns the increments that make corrections of the current usage take effect now.
  private Map<String, Long> changesOfToday(Map<String, Long> corrections) {
    Instant now = clock.instant();
    Map<String, Long> changes = new HashMap<>();
    for (String name : corrections.keySet()) {
      if (name.startsWith(CURRENT) && !name.equals(TOTAL)) {
        int owner = Integer.parseInt(name, CURRENT.length(), name.lastIndexOf('/'), 10);
        Usage difference =
            new Usage(
                corrections.getOrDefault(pins(owner), 0L),
                corrections.getOrDefault(bytes(owner), 0L));
        long[] values = UsageChange.of(difference, now).values();
        for (int i = 0; !difference.equals(Usage.ZERO) && i < values.length; i++) {
          changes.put(change(owner, UsageChange.dayOf(now), i), values[i]);
        }
      }
    }
    return changes;
  }

  @Override
  public synchronized void forget(LocalDate day) {
    Map<String, Long> deltas = new HashMap<>();
    try (ReadView view = database.readView()) {
      view.counters(
          DAYS,
          (name, value) -> {
            int end = name.indexOf('/', DAYS.length());
            if (Long.parseLong(name, DAYS.length(), end, 10) <= day.toEpochDay()) {
              deltas.put(name, -value);
            }
            if (deltas.size() == FORGET_MAX) {
              add(deltas);
              deltas.clear();
            }
          });
    }
    add(deltas);
  }
}
