package dev.pinfold.volumes.plan;

import dev.pinfold.volumes.spec.KeySource;
import dev.pinfold.volumes.tool.ZfsCommand;
import org.jspecify.annotations.Nullable;

/// One command of a plan.
///
/// @param what a description, without final punctuation
/// @param command the command to run
/// @param destroys whether the command irreversibly destroys data
/// @param key the source of a key that the command reads from standard input, or null. The key is
///     never printed.
public record Step(String what, ZfsCommand command, boolean destroys, @Nullable KeySource key) {

  /// A step after which nothing is lost.
  public static Step of(String what, ZfsCommand command) {
    return new Step(what, command, false, null);
  }

  /// A step that destroys.
  public static Step destroying(String what, ZfsCommand command) {
    return new Step(what, command, true, null);
  }
}
