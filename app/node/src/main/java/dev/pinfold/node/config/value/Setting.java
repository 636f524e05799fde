package dev.pinfold.node.config.value;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The definition of one configuration key.
/// @param path the full name, such as `cluster.listen`
/// @param type the type of its values
/// @param fallback the default, as single-line YAML
/// @param about the description for operators
public record Setting<T extends @Nullable Object>(
    String path, ValueType<T> type, String fallback, String about) {

  private static final String PREFIX = "PINFOLD_";

  /// Returns the environment variable for a key.
  public static String variable(String path) {
    return PREFIX + path.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
  }

  /// Returns the environment variable that sets this key.
  public String variable() {
    return variable(path);
  }

  /// Returns whether an environment variable has Pinfold's prefix.
  public static boolean isVariable(String name) {
    return name.startsWith(PREFIX);
  }
}
