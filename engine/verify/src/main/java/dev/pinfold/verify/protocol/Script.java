package dev.pinfold.verify.protocol;

import dev.pinfold.documents.lock.rules.LockMode;
import java.util.List;

/// The steps of one attempt of a transaction. After the last step, any remaining locks are released
/// in reverse order.
public interface Script {

  /// Returns the steps of this attempt.
  List<Step> steps();

  /// Returns the script of the next attempt after an abort at a step.
  Script afterGivingUpAt(int step);

  /// Returns a key that is equal for equal scripts.
  String key();

  /// A step of a script.
  sealed interface Step {

    /// Requests a lock, joined with the mode already held. Skipped if the held locks cover it.
    ///
    /// @param planned whether the request claims to be in order, regardless of the actual order
    record Lock(int granule, LockMode mode, boolean planned) implements Step {}

    /// Reads or writes.
    record Work(long accesses) implements Step {}

    /// Commits.
    record Commit() implements Step {}

    /// Releases one granule early.
    record Unlock(int granule) implements Step {}
  }

  /// Returns a script that repeats the same steps after an abort.
  static Script fixed(List<Step> steps) {
    List<Step> copy = List.copyOf(steps);
    return new Script() {
      @Override
      public List<Step> steps() {
        return copy;
      }

      @Override
      public Script afterGivingUpAt(int step) {
        return this;
      }

      @Override
      public String key() {
        return copy.toString();
      }
    };
  }
}
