package dev.pinfold.pins;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinRequest;
import org.jspecify.annotations.Nullable;

/// The result of a command.
public sealed interface Outcome {

  /// Done, and durable.
  ///
  /// @param pin as it is now, or as it was last if it is gone; after a release, as it was before
  /// @param request of the command, as it is now or was last; null if it is about none
  /// @param repeated whether this is the answer to an operation that was done before. Where an
  ///     operation changes nothing, it may also be true of the first answer, if the store had to
  ///     ask its database twice
  record Done(@Nullable Pin pin, @Nullable PinRequest request, boolean repeated)
      implements Outcome {}

  /// Refused; nothing changed.
  record Refused(Problem problem) implements Outcome {}

  /// The acknowledgement was for a superseded assignment, and nothing changed.
  ///
  /// @param now the current intent for the peer
  /// @param epoch the epoch of the current assignment; 0 if the peer has no assignment
  record Stale(PinIntent now, long epoch) implements Outcome {}

  /// Unknown whether it was done. The same command with the same operation can be given again.
  record Unknown(Problem problem) implements Outcome {}

  /// The result if the command was done.
  ///
  /// @throws ProblemException the problem of a refusal or an unknown outcome, or
  ///     `stale_acknowledgement`
  default Done orThrow() {
    return switch (this) {
      case Done done -> done;
      case Refused(Problem problem) -> throw new ProblemException(problem);
      case Unknown(Problem problem) -> throw new ProblemException(problem);
      case Stale(PinIntent now, long epoch) ->
          throw new ProblemException(
              Problem.of(
                      Problem.Kind.CONFLICT,
                      ErrorCodes.STALE_ACKNOWLEDGEMENT,
                      "the acknowledgement is for an assignment that has been superseded")
                  .with("now", now)
                  .with("epoch", epoch));
    };
  }
}
