package dev.pinfold.pins.tiers;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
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

  private static final String ID = "feed";
  private static final int PAGE = 200;
  private static final int CHANGES_MAX = 1_000;

  /// A smaller error of a clock only delays demotions by that much.
  private static final Duration SKEW_MAX = Duration.ofMinutes(5);

  /// Nobody can read while the servers are stopped or the clock jumps. Demotions then pause for
  /// this fraction of the gap, so that popular content is read first and stays.
  private static final int PAUSE_DIVISOR = 10;

  private static final Duration PAUSE_MAX = Duration.ofMinutes(10);
  private static final Duration GAP_MIN = Duration.ofMinutes(1);

  private final TierChanges changes;
  private final PinStore store;
  private final Registry registry;
  private final DueIndex index;
  private final Clock clock;
  private @Nullable Instant stepped;
  private Instant pausedUntil = Instant.EPOCH;

  public TierSchedule(TierChanges changes, PinStore store, Registry registry, Clock clock) {
    this.changes = changes;
    this.store = store;
    this.registry = registry;
    this.index = new DueIndex(registry);
    this.clock = clock;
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
    boolean more = follow(now, !due.isEmpty());
    if (!due.isEmpty()) {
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

  /// Schedules one page of the feed and of the scan, and returns whether more is waiting.
  ///
  /// @param reviewing whether the caller is about to add entries by this clock
  private boolean follow(Instant now, boolean reviewing) {
    byte[] stored = RecordKind.TIER_PROGRESS.get(registry, ID);
    ObjectNode progress = RecordJson.readOrEmpty(stored);
    long position = progress.path("after").asLong(-1);
    PinStore.Feed feed = PinBatches.changesAfter(store, position, CHANGES_MAX);
    if (feed == null) {
      save(stored, progress.put("after", store.lastChange()).put("scan", ""), now);
      return true;
    }
    boolean setBack = progress.path("time").asLong() > now.plus(SKEW_MAX).toEpochMilli();
    // A running scan is not restarted, so that it ends even if the servers' clocks disagree.
    if (setBack) {
      progress.put(progress.has("scan") ? "repeat" : "scan", "");
    }
    changes.schedule(
        PinBatches.existing(
            store,
            feed.changes().stream()
                .filter(change -> !change.removed())
                .map(PinStore.PinChange::cid)
                .distinct()
                .toList()));
    boolean scanning = progress.has("scan");
    if (scanning) {
      scan(progress);
    }
    // Saving is itself a commit, which must not cause the next save.
    if (scanning
        || reviewing
        || !feed.changes().isEmpty()
        || feed.last() - position >= CHANGES_MAX / 2) {
      save(stored, progress.put("after", feed.last()), now);
    }
    return (scanning && !progress.has("repeat"))
        || feed.changes().size() >= CHANGES_MAX
        || (feed.last() - position >= CHANGES_MAX && feed.last() < store.lastChange());
  }

  private void scan(ObjectNode progress) {
    String after = progress.path("scan").asText();
    List<Pin> pins = PinBatches.page(store, after.isEmpty() ? null : Cid.parse(after), PAGE);
    changes.schedule(pins);
    if (!pins.isEmpty()) {
      progress.put("scan", pins.getLast().cid().toString());
    } else if (progress.remove("repeat") != null) {
      progress.put("scan", "");
    } else {
      progress.remove("scan");
    }
  }

  private void save(byte @Nullable [] expected, ObjectNode progress, Instant now) {
    byte[] next = RecordJson.write(progress.put("time", now.toEpochMilli()));
    RecordKind.TIER_PROGRESS.update(
        registry, ID, stored -> Arrays.equals(stored, expected) ? next : stored);
  }
}
