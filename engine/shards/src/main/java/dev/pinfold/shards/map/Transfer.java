package dev.pinfold.shards.map;

/// A move of slots from one shard to another. It is a split if the target is new, and a merge if
/// the source gives up all its slots. A shard takes part in one transfer at a time.
///
/// @param since when the current step began, in milliseconds since 1970
public record Transfer(long id, int source, int target, Slots slots, Step step, long since) {
  /// The steps of a transfer.
  public enum Step {
    /// The target copies the documents and then follows the source's changes.
    COPYING,
    /// The source rejects requests and drains its transactions. The target copies the last changes.
    FENCED,
    /// The target owns the slots. The source deletes their documents.
    FLIPPED,
    /// The transfer was rolled back. The target deletes the documents that it copied.
    UNDONE
  }

  /// Returns whether the final owner of the slots is still undecided.
  public boolean isOpen() {
    return step == Step.COPYING || step == Step.FENCED;
  }

  Transfer at(Step next, long now) {
    return new Transfer(id, source, target, slots, next, now);
  }
}
