package dev.pinfold.shards.leader;

import dev.pinfold.shards.wire.Reply;
import org.jspecify.annotations.Nullable;

/// Copies the documents of a slot transfer page by page, and follows the source's change feed
/// between pages. The feed retains a limited number of commits, so a copy that followed it only
/// after the last page could never finish on a busy shard.
///
/// Pages and changes may be interleaved freely, because both carry the documents' current state.
record SlotCopier(long transfer, Source source, Target target) {

  /// The target's progress, committed together with the copied documents.
  ///
  /// @param commit the source's commit after which changes remain to be copied
  /// @param collection the collection of the last copied document
  /// @param pulled whether the last page has been copied
  /// @param whole whether the source is fenced and everything has been copied
  record Progress(
      long transfer,
      long commit,
      int collection,
      @Nullable String after,
      boolean pulled,
      boolean whole) {}

  /// The shard that owns the slots.
  interface Source {
    /// Returns the page of documents after a position.
    Reply.Delivery pull(int collection, @Nullable String after);

    /// Returns the documents that changed after a commit.
    Reply.Delivery follow(long commit);
  }

  /// The shard that receives the slots.
  interface Target {
    /// Commits documents together with the progress. Returns false if the transfer has ended.
    boolean write(Reply.Delivery delivery, Progress progress);
  }

  /// The result of a step.
  enum Outcome {
    /// The transfer was completed or rolled back in the meantime.
    ENDED,
    COPYING,
    /// So few changes remain that the source can be fenced.
    CAUGHT_UP
  }

  private static final int FEW = 250;

  /// Copies the next changes and, if no more are waiting, the next page.
  ///
  /// @param at the stored progress, or null at the start
  Outcome step(@Nullable Progress at) {
    if (at == null) {
      Reply.Delivery first = source.pull(0, null);
      return store(first, first.commit());
    }
    Reply.Delivery changes = source.follow(at.commit());
    Progress reached =
        new Progress(
            transfer,
            changes.commit(),
            at.collection(),
            at.after(),
            at.pulled(),
            at.pulled() && changes.counters() != null);
    if (!reached.equals(at) && !target.write(changes, reached)) {
      return Outcome.ENDED;
    }
    if (changes.more()) {
      return Outcome.COPYING;
    }
    if (!at.pulled()) {
      return store(source.pull(at.collection(), at.after()), changes.commit());
    }
    return changes.documents().size() < FEW ? Outcome.CAUGHT_UP : Outcome.COPYING;
  }

  private Outcome store(Reply.Delivery page, long commit) {
    Reply.Moved last = page.more() ? page.documents().getLast() : null;
    Progress reached =
        last == null
            ? new Progress(transfer, commit, 0, null, true, false)
            : new Progress(transfer, commit, last.collection(), last.id(), false, false);
    return target.write(page, reached) ? Outcome.COPYING : Outcome.ENDED;
  }
}
