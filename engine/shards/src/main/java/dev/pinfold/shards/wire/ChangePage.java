package dev.pinfold.shards.wire;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.transaction.Change;
import dev.pinfold.shards.map.Slots;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A page of one shard's change log. It never extends past a change of the shard's slots.
///
/// @param commits the commits that changed documents in the shard's slots
/// @param reached the commit after which the next page starts
/// @param end the shard's last visible commit, or [Long#MAX_VALUE] while its slots may have another
/// owner
/// @param handover the change of slots directly after the page, or null
public record ChangePage(
    List<Commit> commits, long reached, long end, @Nullable Handover handover) {

  /// The changes of one commit.
  ///
  /// @param millis the commit time, in milliseconds since 1970
  public record Commit(long sequence, long millis, List<Changed> changes) {}

  /// A [Change] that names its collection by number.
  public record Changed(int collection, String id, Change.Kind kind, String path) {}

  /// The point in a shard's log at which it gained or lost slots.
  ///
  /// @param target the shard that gained the slots
  /// @param commit the shard's last commit with the slots `before`
  public record Handover(long transfer, int target, long commit, Slots before, Slots after) {
    /// Returns whether a reader has yet to pass this handover.
    ///
    /// @param slots the slots that the reader attributes to the shard
    public boolean isAhead(long position, Slots slots) {
      return commit > position || (commit == position && before.equals(slots));
    }
  }

  /// Returns the error for a position that cannot be resumed.
  public static ProblemException gone(int shard, String why) {
    return new ProblemException(
        Problem.of(
            Problem.Kind.NOT_FOUND,
            ErrorCodes.CHANGES_GONE,
            "the changes of shard " + shard + " are not available: " + why));
  }
}
