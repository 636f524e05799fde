package dev.pinfold.volumes.tool;

/// The value and source of a dataset property.
///
/// @param value the value, with numbers as plain digits; `-` if unset
/// @param source `local`, `default`, `received`, `-`, or `inherited from DATASET`
public record Property(String value, String source) {

  /// The user property with the time of the last key change, in seconds since the epoch.
  public static final String KEY_CHANGED = "pinfold:key_changed";

  private static final String NONE = "-";

  /// Whether it was set on the dataset itself.
  public boolean isLocal() {
    return source.equals("local") || source.equals("received");
  }

  /// Whether it holds something.
  public boolean isSet() {
    return !value.equals(NONE);
  }

  /// Returns the value as a number, or 0 if it is unset.
  public long number() {
    return value.equals(NONE) || value.equals("none") ? 0 : Long.parseLong(value);
  }
}
