package dev.pinfold.verify.run;

import dev.pinfold.verify.tool.Verdict;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One run of one tool on one configuration.
///
/// @param configuration the configuration's name
/// @param model the model, with or without queues
/// @param properties a short description of the checked properties
/// @param expected the violation that must be found, or null if all properties must hold
/// @param compares whether the state count must equal that of other tools on the same model
/// @param alone whether the check needs so much memory that no other may run in parallel
/// @param missing the name of a missing prerequisite, or an empty string
public record Check(
    String configuration,
    String model,
    String tool,
    String properties,
    @Nullable String expected,
    boolean compares,
    boolean alone,
    String missing,
    Supplier<Verdict> run) {

  /// Returns a copy that runs exclusively.
  Check byItself() {
    return new Check(
        configuration, model, tool, properties, expected, compares, true, missing, run);
  }

  /// Returns a key shared by the checks whose state counts must agree.
  public String group() {
    return configuration + " " + model;
  }

  @Override
  public String toString() {
    return configuration + ", " + model + ", " + tool + ": " + properties;
  }
}
