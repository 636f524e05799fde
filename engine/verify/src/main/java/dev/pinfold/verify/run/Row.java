package dev.pinfold.verify.run;

import org.jspecify.annotations.Nullable;

/// The result of one check.
///
/// @param states the state count, or -1 if the tool does not report it
/// @param result a short description of the outcome
/// @param asExpected null if the check was skipped
public record Row(
    String configuration,
    String model,
    String tool,
    String properties,
    long states,
    double seconds,
    String result,
    String note,
    @Nullable Boolean asExpected) {

  static final String HOLDS = "holds";

  static Row of(
      Check check,
      long states,
      double seconds,
      String result,
      String note,
      @Nullable Boolean asExpected) {
    return new Row(
        check.configuration(),
        check.model(),
        check.tool(),
        check.properties(),
        states,
        seconds,
        result,
        note,
        asExpected);
  }

  /// Returns a copy that is marked as failed for an external reason.
  Row failed(String what, String why) {
    return new Row(configuration, model, tool, properties, states, seconds, what, why, false);
  }

  /// Returns whether all checked properties hold.
  boolean holds() {
    return result.equals(HOLDS);
  }

  /// Returns whether the check was skipped.
  public boolean isLeftOut() {
    return asExpected == null;
  }
}
