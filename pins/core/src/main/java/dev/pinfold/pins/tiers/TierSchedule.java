package dev.pinfold.pins.tiers;

import dev.pinfold.model.Pin;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.background.FeedFollower;
import dev.pinfold.pins.background.KeyRange;
import dev.pinfold.pins.background.Listing;
import dev.pinfold.pins.background.Pacer;
import dev.pinfold.pins.background.Walk;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Fills the [DueIndex] from the change feed, and reviews the pins that are due. It scans all pins
/// only if it has no valid position in the feed, or if the clock was set back.
///
/// The servers of a store share the progress, and repeating a page has no further effect. One
/// thread calls [#step].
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
  private static final String LAST_USE_ID = "feed";

  private final TierChanges changes;
  private final PinStore store;
  private final FeedFollower<Pin> follower;
  private final Registry registry;
  private final DueIndex index;
  private final Clock clock;
  private @Nullable Instant stepped;
  private Instant recorded = Instant.EPOCH;
  private Instant pausedUntil = Instant.EPOCH;

  public TierSchedule(TierChanges changes, PinStore store, Registry registry, Clock clock) {
    this.changes = changes;
    this.store = store;
    this.registry = registry;
    this.index = new DueIndex(registry);
    this.clock = clock;
    Walk<Pin> scan =
        new Walk<>(store, Listing.pins(store, KeyRange.ALL), PAGE, clock)
            .limitedBy(new Pacer.Budget(clock));
    this.follower = new FeedFollower<>(store, KeyRange.ALL, scan, clock);
  }

  /// Does a limited amount of work, and returns whether more is waiting.
  public boolean step() {
    if (!changes.isInUse()) {
      return false;
    }
    Instant now = clock.instant();
    Instant earliest = index.earliest();
    pauseAfterGap(Objects.requireNonNullElse(stepped, earliest), now);
    stepped = now;
    List<DueIndex.Entry> due =
        now.isBefore(earliest) || now.isBefore(pausedUntil) || changes.hasBacklog()
            ? List.of()
            : index.due(now, PAGE);
    checkClock(now);
    boolean more =
        follower.step(
            registry,
            "tiers",
            page ->
                schedule(
                    PinBatches.existing(
                        store,
                        page.stream()
                            .filter(change -> !change.removed())
                            .map(PinStore.PinChange::cid)
                            .distinct()
                            .toList()),
                    now),
            page -> schedule(page, now));
    if (!due.isEmpty()) {
      recordUse(now);
      changes.apply(due.stream().map(DueIndex.Entry::cid).distinct().toList(), now);
      index.remove(due);
    }
    return more || due.size() == PAGE;
  }

  private void pauseAfterGap(Instant last, Instant now) {
    Duration gap = Duration.between(last, now);
    if (gap.abs().compareTo(GAP_MIN) > 0) {
      pausedUntil = now.plus(Collections.min(List.of(gap.dividedBy(PAUSE_DIVISOR), PAUSE_MAX)));
    }
  }

  /// Scans all pins again if entries were added by a clock that was ahead.
  private void checkClock(Instant now) {
    LastUse last = LAST_USE.get(registry, LAST_USE_ID);
    if (last != null && last.time().isAfter(now.plus(SKEW_MAX))) {
      follower.rescan();
    }
    recorded = last == null ? Instant.EPOCH : last.time();
  }

  /// Records the time by which entries are about to be added, unless a similar one is stored.
  private void recordUse(Instant now) {
    if (Duration.between(recorded, now).abs().compareTo(GAP_MIN) > 0) {
      LAST_USE.update(registry, LAST_USE_ID, _ -> new LastUse(now));
      recorded = now;
    }
  }

  private void schedule(List<Pin> pins, Instant now) {
    recordUse(now);
    changes.schedule(pins);
  }
}
