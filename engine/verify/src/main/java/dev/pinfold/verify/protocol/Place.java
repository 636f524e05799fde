package dev.pinfold.verify.protocol;

import dev.pinfold.documents.lock.rules.LockMode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A control state of a transaction's program. It determines the transaction's locks and
/// uncommitted accesses, so a model state is little more than one place per transaction.
///
/// @param held the mode held on each granule, or null
/// @param done a bit set of this attempt's accesses that are neither committed nor aborted
public record Place(Action action, List<@Nullable LockMode> held, long done) {

  public boolean holdsNothing() {
    for (LockMode mode : held) {
      if (mode != null) {
        return false;
      }
    }
    return true;
  }
}
