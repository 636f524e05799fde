package dev.pinfold.documents.query;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.value.ValueType;
import java.util.LinkedHashMap;
import java.util.Map;

/// Parses the objects that specify sorts and projections, which map paths to small numbers.
/// Preserves the order of the paths.
final class Flags {

  private static final int BYTES_MAX = 64 << 10;

  private Flags() {}

  static Map<String, Long> parse(String json, String code, String form) {
    Given given = Given.parse(json, BYTES_MAX);
    if (!given.isObject()) {
      throw new ProblemException(Problem.of(Problem.Kind.INVALID, code, form));
    }
    Map<String, Long> flags = new LinkedHashMap<>();
    given
        .members()
        .forEach(
            (name, value) -> {
              Boolean isTrue = value.isTrue();
              if (isTrue == null) {
                throw new ProblemException(
                    Problem.of(
                        Problem.Kind.INVALID,
                        code,
                        "at " + name + ": " + form + ", not " + value.literal()));
              }
              Long number = value.integer();
              // A fraction means yes, and is no direction.
              long yes = value.type() == ValueType.BOOLEAN ? 1 : 2;
              flags.put(name, number != null ? number : isTrue ? yes : 0);
            });
    return flags;
  }
}
