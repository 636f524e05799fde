package dev.pinfold.node.config;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Collects the configuration keys that share a prefix, in the order of their definition.
record SettingGroup(String prefix, List<Setting<?>> all) {

  SettingGroup(String prefix) {
    this(prefix, new ArrayList<>());
  }

  /// Defines a key. See [Setting] for the parameters.
  <T extends @Nullable Object> Setting<T> define(
      String name, ValueType<T> type, String fallback, String about) {
    Setting<T> setting = new Setting<>(prefix + name, type, fallback, about);
    all.add(setting);
    return setting;
  }
}
