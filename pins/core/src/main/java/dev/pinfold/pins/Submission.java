package dev.pinfold.pins;

import org.jspecify.annotations.Nullable;

/// A command with its idempotency key.
///
/// @param operation the idempotency key, or null if the client gave none
/// @param audited whether to record pin events; bulk imports record none
public record Submission(Command command, @Nullable Operation operation, boolean audited) {

  /// A command without an operation: given again, it is done again.
  public static Submission of(Command command) {
    return new Submission(command, null, true);
  }
}
