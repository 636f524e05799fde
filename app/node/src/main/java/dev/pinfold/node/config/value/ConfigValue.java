package dev.pinfold.node.config.value;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A raw configuration value, before it is converted to its key's type.
public sealed interface ConfigValue {

  /// Returns the 1-based line of the value or its key, or 0 if it does not come from a file.
  int line();

  /// An absent value.
  /// @param explicit true for a written `null`, false for an empty value
  record Nothing(boolean explicit, int line) implements ConfigValue {}

  /// A scalar, exactly as written, so that a password such as `007` is preserved.
  record Text(String text, int line) implements ConfigValue {}

  /// A list.
  record Items(List<ConfigValue> items, int line) implements ConfigValue {
    public Items {
      items = List.copyOf(items);
    }
  }

  /// A map.
  record Members(Map<String, ConfigValue> members, int line) implements ConfigValue {
    public Members {
      members = Collections.unmodifiableMap(new LinkedHashMap<>(members));
    }
  }

  /// Describes the value for an error message.
  default String shown() {
    return switch (this) {
      case Nothing _ -> "nothing";
      case Text text -> '"' + text.text() + '"';
      case Items _ -> "a list";
      case Members _ -> "a group of keys";
    };
  }
}
