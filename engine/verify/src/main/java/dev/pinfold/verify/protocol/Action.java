package dev.pinfold.verify.protocol;

import dev.pinfold.documents.lock.rules.LockMode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The next action of a transaction at a [Place] of its program.
public sealed interface Action {

  /// The scope that ends with an action.
  enum Ends {
    NOTHING,
    /// An aborted attempt. Its end clears the wound.
    TRY,
    /// The whole transaction.
    TRANSACTION
  }

  /// Chooses nondeterministically among several transactions, so that one model covers many
  /// configurations.
  record Choose(List<Integer> starts) implements Action {}

  /// Requests a lock.
  ///
  /// @param mode the requested mode, joined with the held mode
  /// @param own the mode already held on the granule, or null
  /// @param inOrder whether the transaction claims that the granule is greater than all it holds
  /// @param giveUp the next place after an abort
  record Request(
      int granule, LockMode mode, @Nullable LockMode own, boolean inOrder, int granted, int giveUp)
      implements Action {}

  /// Reads or writes data.
  ///
  /// @param accesses a set of the configuration's accesses, as bits
  record Work(long accesses, int next) implements Action {}

  /// Commits the transaction.
  ///
  /// @param refused the next place if its locks have been lost; -1 if that cannot happen
  record Commit(int next, Ends ends, int refused) implements Action {}

  /// Releases a granule.
  record Release(int granule, int next, Ends ends) implements Action {}

  /// The transaction has finished.
  record End() implements Action {}
}
