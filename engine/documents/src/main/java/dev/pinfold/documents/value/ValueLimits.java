package dev.pinfold.documents.value;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;

/// Limits of one document.
///
/// @param documentBytesMax bytes of its JSON text
/// @param depthMax levels of nesting
/// @param nameBytesMax bytes of a member name in UTF-8
/// @param pathsMax values in it, containers included
/// @param numberCharsMax digits of a number, those of its exponent included
public record ValueLimits(
    int documentBytesMax, int depthMax, int nameBytesMax, int pathsMax, int numberCharsMax) {

  public static final ValueLimits DEFAULT = new ValueLimits(16 << 20, 200, 1 << 10, 8 << 20, 1000);

  /// For copies of what is stored: by its parts a document may have grown beyond any others.
  public static final ValueLimits OF_COPIES =
      new ValueLimits(
          Integer.MAX_VALUE,
          Integer.MAX_VALUE,
          Integer.MAX_VALUE,
          Integer.MAX_VALUE,
          Integer.MAX_VALUE);

  /// Maximum decimal exponent of a number, either way. Arithmetic on larger ones could exhaust
  /// memory.
  public static final int EXPONENT_MAX = 99_999;

  static ProblemException exceeded(String code, String what, long found, long allowed) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.LIMIT,
                code,
                what + " is " + found + ", which exceeds the limit of " + allowed)
            .with("found", found)
            .with("allowed", allowed));
  }
}
