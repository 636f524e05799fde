package dev.pinfold.cql.session;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.Problem.Kind;
import dev.pinfold.base.ProblemException;

/// Reports invalid settings.
final class Unsuitable {

  private Unsuitable() {}

  static ProblemException setting(String field, Object value, String allowed) {
    return new ProblemException(
        Problem.of(Kind.INVALID, ErrorCodes.UNSUITABLE_SETTING, "Invalid setting.")
            .with("field", field)
            .with("value", value)
            .with("allowed", allowed));
  }

  /// Refuses a number out of range.
  static void check(String field, long value, long min, long max) {
    if (value < min || value > max) {
      throw setting(field, value, min + " to " + max);
    }
  }
}
