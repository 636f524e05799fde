package dev.pinfold.documents;

import dev.pinfold.documents.transaction.CommittedChanges;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the change feed of a local or sharded database, one commit at a time.
///
/// Every change is returned once, and the changes of one document are returned in commit order. On
/// shards, the commits of different shards are interleaved by time, a cross-shard transaction
/// appears as one commit per shard, and a sequence number is meaningful only within its shard.
///
/// A reader needs no closing. For use by one thread at a time.
public interface ChangeReader {
  /// Returns the next commit without passing it, or null if none is available yet. A commit may
  /// have no changes.
  ///
  /// @throws dev.pinfold.base.ProblemException `changes_gone`; on shards also `shard_unavailable`,
  ///     after which the call can be repeated
  @Nullable CommittedChanges peek();

  /// Passes the commit that [#peek] has returned.
  void advance();

  /// Returns the position after the last passed commit, as a multiple of four hexadecimal digits.
  /// If [#peek] has returned a commit since then, a reader that resumes here returns that commit
  /// first.
  String position();

  /// Returns whether the reader is known to have passed every commit that was acknowledged, or
  /// visible to a read view, before it was opened.
  boolean isCaughtUp();

  /// Returns the commit that [#peek] has returned, followed by the commits of the same shard that
  /// the reader has already received. A caller can use them to read documents in batches.
  List<CommittedChanges> buffered();
}
