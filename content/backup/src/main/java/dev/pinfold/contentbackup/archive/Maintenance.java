package dev.pinfold.contentbackup.archive;

import dev.pinfold.contentbackup.archive.ArchiveState.Progress;
import dev.pinfold.pins.KeyRange;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Starts the syncs and reviews while this server has the [MaintenanceLease], and ends each when
/// the [RangeMaintenance] of all ranges has finished it.
///
/// Not thread-safe.
final class Maintenance {
  private static final Duration INTERVAL = Duration.ofHours(6);

  private final ArchiveParts parts;
  private final ArchiveState state;
  private final MaintenanceLease lease;
  private final Clock clock;
  private final PassSchedule syncs;
  private final PassSchedule reviews;

  /// The totals at the start of the running sync, or null if another server has started it.
  private @Nullable Totals totalsBefore;

  private boolean advancing;

  Maintenance(ArchiveParts parts, MaintenanceLease lease) {
    this.parts = parts;
    this.state = parts.state();
    this.lease = lease;
    this.clock = parts.services().clock();
    // The start of one of several servers is no reason to read the whole archive.
    Progress last = parts.services().store().isShared() ? state.progress() : new Progress();
    this.syncs = new PassSchedule(clock, INTERVAL, last.syncEnded);
    // A review must see a pin's events before the store deletes them.
    long shortest =
        Math.min(
            parts.options().keep().toMillis(),
            parts.services().settings().operationsKept().toMillis());
    this.reviews =
        new PassSchedule(
            clock,
            Duration.ofMillis(Math.clamp(shortest / 8, 1_000, INTERVAL.toMillis())),
            last.reviewEnded);
  }

  /// Starts or ends a pass, and returns whether it did.
  boolean step(Progress progress, List<KeyRange> ranges) {
    boolean mayDelete = parts.ownership().mayDelete();
    if (mayDelete) {
      lease.advance(advancing);
    }
    advancing = mayDelete;
    if (!parts.ownership().isIndexOf(progress)) {
      // After a restore or a change of target, the index is distrusted and all retention restarts.
      startSync(next -> {
        next.location = parts.store().location();
        next.restore = parts.ownership().restoreId();
        next.ready = false;
        next.reviewRequested = true;
        next.retentionFloor = lease.retentionTime();
      });
      return true;
    }
    if (progress.syncPass > 0 && progress.syncEnded == 0) {
      return endSync(progress, state.progress(ranges));
    }
    if (!progress.ready || syncs.isDue(progress.syncRequested)) {
      startSync(_ -> {});
      return true;
    }
    if (progress.reviewPass > 0 && progress.reviewEnded == 0) {
      return endReview(progress.reviewPass, state.progress(ranges));
    }
    return mayDelete && reviews.isDue(progress.reviewRequested) && startReview();
  }

  private void startSync(Consumer<Progress> change) {
    totalsBefore = state.totals();
    state.changeProgress(
        change.andThen(next -> {
          next.syncRequested = false;
          next.syncPass++;
          next.syncEnded = 0;
        }));
    syncs.start();
  }

  private boolean endSync(Progress progress, List<ArchiveState.RangeProgress> ranges) {
    if (ranges.stream().anyMatch(range -> range.synced != progress.syncPass)) {
      return false;
    }
    Totals counted =
        ranges.stream()
            .map(range -> Objects.requireNonNull(range.counted))
            .reduce(Totals.NONE, Totals::plus);
    if (totalsBefore != null && !counted.equals(totalsBefore)) {
      // Corrects a crash between a pack's record and the totals, unless packs changed meanwhile.
      state.changeTotals(totals -> totals.equals(totalsBefore) ? counted : totals);
    }
    if (!progress.ready || ranges.stream().anyMatch(range -> range.added)) {
      state.nextGeneration();
    }
    state.changeProgress(next -> {
      if (next.syncPass == progress.syncPass) {
        next.ready = true;
        next.syncEnded = clock.millis();
      }
    });
    totalsBefore = null;
    syncs.end();
    return true;
  }

  private boolean startReview() {
    state.changeProgress(next -> {
      next.reviewRequested = false;
      next.reviewPass++;
      next.reviewEnded = 0;
    });
    reviews.start();
    return true;
  }

  private boolean endReview(long pass, List<ArchiveState.RangeProgress> ranges) {
    if (ranges.stream().anyMatch(range -> range.reviewPass != pass || range.reviewed != null)) {
      return false;
    }
    state.changeProgress(
        next -> next.reviewEnded = next.reviewPass == pass ? clock.millis() : next.reviewEnded);
    reviews.end();
    return true;
  }
}
