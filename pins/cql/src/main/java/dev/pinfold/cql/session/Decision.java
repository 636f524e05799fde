package dev.pinfold.cql.session;

import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import org.jspecify.annotations.Nullable;

/// The outcome of a conditional statement.
public sealed interface Decision {

  /// Applied and durable.
  record Applied() implements Decision {}

  /// Not applied, as its condition did not hold.
  ///
  /// @param found the existing row, as far as the engine returns it: read columns by name, and only
  ///   present ones
  record Refused(@Nullable Row found) implements Decision {}

  /// Possibly applied, now or later. A serial read shows whether it has been applied, but only a
  /// competing conditional write rules it out.
  record Unknown(Problem problem) implements Decision {}

  /// Returns whether it was applied.
  ///
  /// @throws ProblemException if that is unknown
  default boolean orThrow() {
    return switch (this) {
      case Applied _ -> true;
      case Refused _ -> false;
      case Unknown(Problem problem) -> throw new ProblemException(problem);
    };
  }
}
