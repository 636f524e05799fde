package dev.pinfold.shards.map;

/// Slots on their way from one shard to another: a split if that is new, a merge if they are all. A
/// shard has part in one at a time.
///
/// @param since when its step began, in milliseconds since 1970
public record Transfer(long id, int source, int target, Slots slots, Step step, long since) {
  /// What is to be done.
  public enum Step {
    /// The target copies the documents, and follows their changes.
    COPYING,
    /// The source takes no request, and ends its transactions; the target copies the rest.
    FENCED,
    /// The slots are the target's. The source deletes its documents.
    FLIPPED,
    /// The slots stay the source's. The target deletes its copies.
    UNDONE
  }

  /// Whether it is not decided yet whose the slots will be.
  public boolean isOpen() {
    return step == Step.COPYING || step == Step.FENCED;
  }

  Transfer at(Step next, long now) {
    return new Transfer(id, source, target, slots, next, now);
  }
}
