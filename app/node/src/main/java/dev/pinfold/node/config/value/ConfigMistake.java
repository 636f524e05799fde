package dev.pinfold.node.config.value;

import org.jspecify.annotations.Nullable;

/// One configuration error.
/// @param path the key, such as `cluster.listen`; empty if the error concerns the whole file
/// @param wrong a description of the error
/// @param allowed a description of the valid values; may be empty
/// @param origin a file and line, an environment variable, or the command line
public record ConfigMistake(String path, String wrong, String allowed, String origin) {

  /// Returns the error for an unknown key.
  /// @param meant the closest known key; null if no key is similar
  public static ConfigMistake unknownKey(String path, @Nullable String meant, String origin) {
    return new ConfigMistake(
        path, "unknown key" + (meant == null ? "" : ", did you mean " + meant + "?"), "", origin);
  }

  /// Formats the error as one line.
  public String line() {
    StringBuilder line = new StringBuilder();
    if (!path.isEmpty()) {
      line.append(path).append(": ");
    }
    line.append(wrong);
    if (!allowed.isEmpty()) {
      line.append("; allowed: ").append(allowed);
    }
    if (!origin.isEmpty()) {
      line.append(" (").append(origin).append(')');
    }
    return line.toString();
  }

  @Override
  public String toString() {
    return line();
  }
}
