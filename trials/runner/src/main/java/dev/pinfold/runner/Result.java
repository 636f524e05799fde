package dev.pinfold.runner;

import java.io.Serializable;
import java.time.Duration;
import java.util.List;

/// The result of a [Job].
record Result(int passed, List<Finding> failures, List<Finding> skips, Duration cpu)
    implements Serializable {

  /// A test that failed or was skipped, with the reason in one line.
  record Finding(String test, String reason) implements Serializable {
    @Override
    public String toString() {
      return test + ": " + reason;
    }
  }

  static Result failure(String test, String reason) {
    return new Result(0, List.of(new Finding(test, reason)), List.of(), Duration.ZERO);
  }

  int tests() {
    return passed + failures.size() + skips.size();
  }
}
