package dev.pinfold.http.json;

/// Limits for parsing untrusted JSON.
/// @param bytesMax the maximum document size
/// @param depthMax the maximum nesting depth
/// @param textCharsMax the maximum length of a string
public record JsonLimits(int bytesMax, int depthMax, int textCharsMax) {

  /// 1 MiB and 32 levels, far more than any API document needs.
  public static final JsonLimits DEFAULT = new JsonLimits(1 << 20, 32, 1 << 18);

  /// Returns the maximum number of values in a document with this size limit. A parsed value takes
  /// about a hundred times the memory of the shortest text for it.
  public static int valuesMax(int bytesMax) {
    return Math.max(1_024, bytesMax / 32);
  }

  /// @throws IllegalArgumentException if a limit is not positive
  public JsonLimits {
    if (bytesMax <= 0 || depthMax <= 0 || textCharsMax <= 0) {
      throw new IllegalArgumentException("Limits must be positive");
    }
  }
}
