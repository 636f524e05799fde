package dev.pinfold.verify.tool;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a model checker run.
///
/// @param states the number of states, or -1 if the tool does not report it
/// @param violated the violated property, or null if all properties hold
/// @param trace the counterexample, in the tool's format
/// @param note additional information, or an empty string
public record Verdict(long states, @Nullable String violated, List<String> trace, String note) {

  public static final String DEADLOCK = "deadlock";
  public static final String EXCLUSION_OR_STRICTNESS = "exclusion or strictness";
  public static final String PROGRESS = "progress";

  /// Returns a verdict without a violation.
  public static Verdict holds(long states, String note) {
    return new Verdict(states, null, List.of(), note);
  }
}
