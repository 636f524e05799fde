package dev.pinfold.contentbackup.archive;

import dev.pinfold.base.ProblemException;
import dev.pinfold.contentbackup.archive.ArchiveState.Progress;
import dev.pinfold.contentbackup.archive.ArchiveState.WorkList;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Schedules the syncs, reviews and samples while this server has the [MaintenanceLease].
///
/// Not thread-safe.
final class Maintenance {

  private static final Duration INTERVAL = Duration.ofHours(6);

  /// The number of packs in one step of a review pass, and the pins after which it ends early.
  private static final int STEP_PACKS = 32;
  private static final int STEP_PINS = 1_000;

  private final ArchiveParts parts;
  private final ArchiveState state;
  private final MaintenanceLease lease;
  private final Sampler sampler;
  private final PassSchedule syncs;
  private final PassSchedule reviews;
  private @Nullable IndexSync sync;
  private boolean advancing;

  Maintenance(ArchiveParts parts, MaintenanceLease lease, LongAdder verifiedBytes) {
    this.parts = parts;
    this.state = parts.state();
    this.lease = lease;
    this.sampler = new Sampler(parts, verifiedBytes);
    Clock clock = parts.services().clock();
    this.syncs = new PassSchedule(clock, INTERVAL);
    // A review must see a pin's events before the store deletes them.
    long shortest =
        Math.min(
            parts.options().keep().toMillis(),
            parts.services().settings().operationsKept().toMillis());
    this.reviews =
        new PassSchedule(
            clock, Duration.ofMillis(Math.clamp(shortest / 8, 1_000, INTERVAL.toMillis())));
  }

  /// Does a limited amount of work, and returns whether more is due.
  boolean step() {
    boolean mayDelete = parts.ownership().mayDelete();
    if (mayDelete) {
      lease.advance(advancing);
    }
    advancing = mayDelete;
    Progress progress = resetIfOutdated();
    if (sync == null && (!progress.ready || syncs.isDue(progress.syncRequested))) {
      state.changeProgress(next -> next.syncRequested = false);
      sync = new IndexSync(parts, lease.retentionTime());
      syncs.start();
    }
    // No review runs during a sync, because its deletions would outdate the listing.
    if (sync != null) {
      if (sync.step()) {
        sync = null;
        syncs.end();
      }
      return true;
    }
    boolean more = mayDelete && continuePass(progress);
    more |= parts.ownership().obstacle() == null && sampler.step();
    more |= mayDelete && reviewDuePack(progress);
    return more;
  }

  /// Distrusts the index and restarts all retention periods after a restore or a change of target.
  private Progress resetIfOutdated() {
    String location = parts.store().location();
    String restore = parts.ownership().restoreId();
    Progress progress = state.progress();
    if (progress.location.equals(location) && progress.restore.equals(restore)) {
      return progress;
    }
    sync = null;
    state.changeProgress(
        next -> {
          next.location = location;
          next.restore = restore;
          next.ready = false;
          next.reviewRequested = true;
          next.retentionFloor = lease.retentionTime();
        });
    return state.progress();
  }

  private boolean continuePass(Progress progress) {
    String after = progress.reviewed;
    if (after == null) {
      if (!reviews.isDue(progress.reviewRequested)) {
        return false;
      }
      state.changeProgress(
          next -> {
            next.reviewRequested = false;
            next.reviewed = "";
          });
      reviews.start();
      after = "";
    }
    List<ContentIndex.Pack> packs = parts.index().packs(after, STEP_PACKS);
    long pins = 0;
    for (ContentIndex.Pack pack : packs) {
      try {
        review(pack.id(), progress);
      } catch (ProblemException e) {
        // The pack is retried separately, so that it cannot block the pass.
        state.add(WorkList.DUE, List.of(pack.id()));
        state.changeProgress(next -> next.reviewed = pack.id());
        throw e;
      }
      pins += pack.totals().pins();
      if (pins >= STEP_PINS || (packs.size() == STEP_PACKS && pack.equals(packs.getLast()))) {
        state.changeProgress(next -> next.reviewed = pack.id());
        return true;
      }
    }
    state.changeProgress(next -> next.reviewed = null);
    reviews.end();
    return false;
  }

  private boolean reviewDuePack(Progress progress) {
    SequencedSet<String> due = state.items(WorkList.DUE);
    if (due.isEmpty()) {
      return false;
    }
    List<String> first = List.of(due.getFirst());
    state.remove(WorkList.DUE, first);
    try {
      review(due.getFirst(), progress);
    } catch (ProblemException e) {
      state.add(WorkList.DUE, first);
      throw e;
    }
    return due.size() > 1;
  }

  private void review(String pack, Progress progress) {
    Manifest manifest = parts.index().manifest(pack);
    if (manifest != null) {
      lease.advance(true);
      new PackReview(parts, manifest, lease.retentionTime(), progress.retentionFloor).run();
    }
  }
}
