package dev.pinfold.pins.tiers;

import dev.pinfold.base.Interval;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.background.FeedFollower;
import dev.pinfold.pins.background.Listing;
import dev.pinfold.pins.background.Pacer;
import dev.pinfold.pins.background.Walk;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/// Fills the [DueIndex] of one range from the change feed, and reviews the pins that are due. It
/// scans all pins only if it has no valid position in the feed, or if the clock was set back.
///
/// The progress is stored, and repeating a page has no further effect. One thread calls [#step].
public final class TierSchedule {

  private static final int PAGE = 200;

  /// A smaller error of a clock only delays demotions by that much.
  private static final Duration SKEW_MAX = Duration.ofMinutes(5);

  /// Nobody can read while the servers are stopped or the clock jumps. Demotions then pause for
  /// this fraction of the gap, so that popular content is read first and stays.
  private static final int PAUSE_DIVISOR = 10;

  private static final Duration PAUSE_MAX = Duration.ofMinutes(10);
  private static final Duration GAP_MIN = Duration.ofMinutes(1);

  /// The last time by which a server has added entries to the index.
  record LastUse(Instant time) {}

  private static final RecordTable<LastUse> LAST_USE =
      RecordTable.of(RecordKind.TIER_PROGRESS, LastUse.class);

  private final TierChanges changes;
  private final PinStore store;
  private final FeedFollower<Pin> follower;
  private final Registry registry;
  private final KeyRange range;

  /// The range's own index, and those of the larger ranges that it is the first part of.
  private final List<DueIndex> indexes = new ArrayList<>();

  private final Interval clockChecks;
  private @Nullable String obsolete = "";
  private final Clock clock;
  private boolean behind;
  private @Nullable Instant stepped;
  private Instant recorded = Instant.EPOCH;
  private Instant pausedUntil = Instant.EPOCH;

  public TierSchedule(
      TierChanges changes, PinStore store, Registry registry, KeyRange range, Clock clock) {
    this.changes = changes;
    this.store = store;
    this.registry = registry;
    this.range = range;
    for (KeyRange whole = range;
        whole != null && whole.first() == range.first();
        whole = whole.parent()) {
      indexes.add(new DueIndex(registry, whole));
    }
    this.clockChecks = new Interval(clock, store.idlePollInterval().multipliedBy(10));
    this.clock = clock;
    Walk<Pin> scan =
        new Walk<>(store, Listing.pins(store, range), PAGE, clock)
            .limitedBy(new Pacer.Budget(clock));
    this.follower = new FeedFollower<>(store, range, scan, clock);
  }

  /// Does a limited amount of work, and returns whether more is waiting.
  public boolean step() {
    if (!changes.isInUse()) {
      return false;
    }
    Instant now = clock.instant();
    DueIndex first = null;
    Instant earliest = Instant.MAX;
    boolean check = clockChecks.take();
    for (DueIndex index : check || behind ? indexes : indexes.subList(0, 1)) {
      Instant time = index.earliest();
      if (time != null && time.isBefore(earliest)) {
        first = index;
        earliest = time;
      }
    }
    pauseAfterGap(stepped != null ? stepped : first == null ? now : earliest, now);
    stepped = now;
    behind = !now.isBefore(earliest);
    boolean due = behind && !now.isBefore(pausedUntil) && !changes.hasBacklog();
    if (check) {
      checkClock(now);
    }
    boolean more =
        follower.step(
            registry,
            "tiers",
            page ->
                schedule(
                    PinBatches.changed(store, page).values().stream()
                        .filter(Objects::nonNull)
                        .toList(),
                    now),
            page -> schedule(page, now));
    if (due && first != null) {
      recordUse(now);
      first.take(now, PAGE, reminders -> review(reminders, now));
    }
    return deleteObsoletePage() || more || due;
  }

  private void review(List<Map.Entry<Cid, Instant>> reminders, Instant now) {
    Map<Cid, Instant> times = new LinkedHashMap<>();
    reminders.forEach(each ->
        times.merge(
            each.getKey(), each.getValue(), BinaryOperator.minBy(Comparator.naturalOrder())));
    List<Cid> due =
        times.keySet().stream()
            .filter(cid -> !Objects.requireNonNull(times.get(cid)).isAfter(now))
            .toList();
    // A review adds the pin's next reminder, so only the earliest one is needed.
    due.forEach(times::remove);
    changes.remindAt(times, now);
    changes.apply(due, now);
  }

  /// Deletes a page of the index of release 1.0.0, and returns whether there are more.
  private boolean deleteObsoletePage() {
    String after = obsolete;
    if (after != null && range.index() == 0 && store.isUpgraded()) {
      obsolete = RecordKind.TIER_DUE.removePage(registry, after);
      return obsolete != null;
    }
    return false;
  }

  private void pauseAfterGap(Instant last, Instant now) {
    Duration gap = Duration.between(last, now);
    if (gap.abs().compareTo(GAP_MIN) > 0) {
      pausedUntil = now.plus(Collections.min(List.of(gap.dividedBy(PAUSE_DIVISOR), PAUSE_MAX)));
    }
  }

  /// Scans all pins again if entries were added by a clock that was ahead.
  private void checkClock(Instant now) {
    LastUse last = LAST_USE.get(registry, "feed " + range);
    if (last != null && last.time().isAfter(now.plus(SKEW_MAX))) {
      follower.rescan();
    }
    recorded = last == null ? Instant.EPOCH : last.time();
  }

  /// Records the time by which entries are about to be added, unless a similar one is stored.
  private void recordUse(Instant now) {
    if (Duration.between(recorded, now).abs().compareTo(GAP_MIN) > 0) {
      checkClock(now);
      LAST_USE.update(registry, "feed " + range, _ -> new LastUse(now));
      recorded = now;
    }
  }

  private void schedule(List<Pin> pins, Instant now) {
    recordUse(now);
    changes.schedule(pins);
  }
}
