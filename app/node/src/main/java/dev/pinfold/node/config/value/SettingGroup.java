package dev.pinfold.node.config.value;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Collects the configuration keys that share a prefix, in the order of their definition.
public record SettingGroup(String prefix, List<Setting<?>> all) {

  public SettingGroup(String prefix) {
    this(prefix, new ArrayList<>());
  }

  /// Defines a key. See [Setting] for the parameters.
  public <T extends @Nullable Object> Setting<T> define(
      String name, ValueType<T> type, String fallback, String about) {
    Setting<T> setting = new Setting<>(prefix + name, type, fallback, about);
    all.add(setting);
    return setting;
  }
}
