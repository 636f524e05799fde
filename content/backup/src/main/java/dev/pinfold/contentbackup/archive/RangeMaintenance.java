package dev.pinfold.contentbackup.archive;

import dev.pinfold.base.ProblemException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Performs the passes of the [Maintenance] in one [PackRange], and samples its packs.
///
/// Not thread-safe.
final class RangeMaintenance {
  /// The number of packs in one step of a review pass, and the pins after which it ends early.
  private static final int STEP_PACKS = 32;

  private static final int STEP_PINS = 1_000;

  private final ArchiveParts parts;
  private final ArchiveState state;
  private final PackRange range;
  private final MaintenanceLease lease;
  private final Sampler sampler;

  private ArchiveState.RangeProgress own;
  private @Nullable IndexSync sync;
  private long syncPass;

  RangeMaintenance(
      ArchiveParts parts, PackRange range, MaintenanceLease lease, LongAdder verifiedBytes) {
    this.parts = parts;
    this.state = parts.state();
    this.range = range;
    this.lease = lease;
    this.own = state.progress(range.keys());
    this.sampler = new Sampler(parts, range, own, verifiedBytes);
  }

  /// Does a limited amount of work, and returns whether more is due.
  boolean step(ArchiveState.Progress progress) {
    if (!parts.ownership().isIndexOf(progress)) {
      return false;
    }
    // No review runs during a sync, because its deletions would outdate the listing.
    if (own.synced != progress.syncPass && progress.syncEnded == 0) {
      continueSync(progress.syncPass);
      return true;
    }
    sync = null;
    if (!progress.ready) {
      return false;
    }
    boolean mayDelete = parts.ownership().mayDelete();
    boolean more = mayDelete && continueReview(progress);
    more |= parts.ownership().obstacle() == null && sampler.step();
    more |= mayDelete && reviewDuePack();
    return more;
  }

  private void continueSync(long pass) {
    IndexSync running =
        sync == null || syncPass != pass
            ? new IndexSync(parts, range, lease.retentionTime())
            : sync;
    sync = running;
    syncPass = pass;
    if (running.step()) {
      change(next -> {
        // A former holder of the range may have added packs in this pass.
        next.added = running.hasAdded() || (next.synced == pass && next.added);
        next.synced = pass;
        next.counted = running.counted();
      });
      sync = null;
    }
  }

  private void change(Consumer<ArchiveState.RangeProgress> change) {
    own = state.changeProgress(range.keys(), change);
  }

  private boolean continueReview(ArchiveState.Progress progress) {
    String after = own.reviewPass == progress.reviewPass ? own.reviewed : "";
    if (after == null || progress.reviewEnded != 0) {
      return false;
    }
    List<ContentIndex.Pack> packs = range.packs(parts.index(), after, STEP_PACKS);
    long pins = 0;
    for (ContentIndex.Pack pack : packs) {
      try {
        review(pack.id());
      } catch (ProblemException e) {
        // The pack is retried separately, so that it cannot block the pass.
        state.add(ArchiveState.WorkList.DUE, List.of(pack.id()));
        saveReviewed(progress.reviewPass, pack.id());
        throw e;
      }
      pins += pack.totals().pins();
      if (pins >= STEP_PINS || (packs.size() == STEP_PACKS && pack.equals(packs.getLast()))) {
        saveReviewed(progress.reviewPass, pack.id());
        return true;
      }
    }
    saveReviewed(progress.reviewPass, null);
    return true;
  }

  /// Saves a position, unless another holder of the range has saved one since.
  private void saveReviewed(long pass, @Nullable String pack) {
    ArchiveState.RangeProgress expected = own;
    change(next -> {
      if (next.reviewPass == expected.reviewPass
          && Objects.equals(next.reviewed, expected.reviewed)) {
        next.reviewPass = pass;
        next.reviewed = pack;
      }
    });
  }

  private boolean reviewDuePack() {
    List<String> due =
        state.items(ArchiveState.WorkList.DUE).stream().filter(range::contains).toList();
    if (due.isEmpty()) {
      return false;
    }
    List<String> first = List.of(due.getFirst());
    state.remove(ArchiveState.WorkList.DUE, first);
    try {
      review(due.getFirst());
    } catch (ProblemException e) {
      state.add(ArchiveState.WorkList.DUE, first);
      throw e;
    }
    return due.size() > 1;
  }

  private void review(String pack) {
    Manifest manifest = parts.index().manifest(pack);
    if (manifest != null) {
      // Advancing the time can raise the floor.
      long now = lease.advancedTime();
      new PackReview(parts, manifest, now, state.progress().retentionFloor).run();
    }
  }
}
