package dev.pinfold.node.config.value;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Parses and validates the values of a configuration key.
public interface ValueType<T extends @Nullable Object> {

  /// Converts a raw value.
  /// @param base the directory against which relative paths are resolved
  /// @throws UnsuitableValueException if the value is invalid
  T read(ConfigValue value, Path base);

  /// Describes the valid values.
  String allowed();

  /// Returns whether a string that starts with `[` or `{` is parsed as YAML.
  default boolean structured() {
    return false;
  }
}
