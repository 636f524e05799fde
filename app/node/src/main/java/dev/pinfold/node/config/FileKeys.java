package dev.pinfold.node.config;

import dev.pinfold.base.ClosestName;
import dev.pinfold.node.config.value.ConfigMistake;
import dev.pinfold.node.config.value.ConfigValue;
import dev.pinfold.node.config.value.Setting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The keys in a configuration file.
/// Dots in a name denote nesting: `cluster.tls.key-file` is the same key as `tls.key-file` inside
/// `cluster`. Every name in the file yields either a value or an error.
final class FileKeys {

  private final String fileName;
  private final Map<String, ConfigValue> values = new HashMap<>();
  private final Set<String> feeds = new HashSet<>();
  private final List<ConfigMistake> mistakes = new ArrayList<>();

  /// @param fileName the name to use in error messages
  FileKeys(ConfigValue.Members root, String fileName) {
    this.fileName = fileName;
    gather("", root);
  }

  private void gather(String prefix, ConfigValue.Members group) {
    group.members().forEach((name, value) -> gather(prefix, prefix + name, value));
  }

  private void gather(String prefix, String path, ConfigValue value) {
    FeedSettings.nameIn(path).ifPresent(feeds::add);
    if (Settings.PATHS.contains(path) || FeedSettings.isKey(path)) {
      ConfigValue first = values.putIfAbsent(path, value);
      if (first != null) {
        mistakes.add(
            new ConfigMistake(
                path, "duplicate key, first set on line " + first.line(), "", place(value)));
      }
    } else if (!Settings.SECTIONS.containsKey(path) && !FeedSettings.isGroup(path)) {
      mistakes.add(
          path.startsWith(FeedSettings.PREFIX)
              ? FeedSettings.stranger(path, place(value))
              : ConfigMistake.unknownKey(path, closest(prefix, path), place(value)));
    } else if (value instanceof ConfigValue.Members members) {
      gather(path + ".", members);
    } else if (!(value instanceof ConfigValue.Nothing)) {
      mistakes.add(
          new ConfigMistake(
              path,
              value.shown() + " is not a group of keys",
              FeedSettings.isGroup(path)
                  ? FeedSettings.EXAMPLE
                  : "the keys " + String.join(", ", Settings.namesIn(path + ".")),
              place(value)));
    }
  }

  /// Suggests a similar key in the same section, or else any key with the same last component.
  private static @Nullable String closest(String group, String path) {
    String prefix = group;
    for (int dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
      String above = path.substring(0, dot);
      if (Settings.PATHS.contains(above)) {
        return above;
      }
      prefix = Settings.SECTIONS.containsKey(above) ? above + "." : prefix;
    }
    String near = ClosestName.of(path.substring(prefix.length()), Settings.namesIn(prefix));
    if (near != null) {
      return prefix + near;
    }
    String last = path.substring(path.lastIndexOf('.') + 1);
    for (String other : Settings.PATHS) {
      if (other.equals(last) || other.endsWith("." + last)) {
        return other;
      }
    }
    return path.indexOf('.') < 0 ? null : ClosestName.of(path, Settings.PATHS);
  }

  /// The value of a key; null if the file does not have it.
  @Nullable ConfigValue find(Setting<?> setting) {
    return values.get(setting.path());
  }

  /// Returns the file name and line of a value.
  String place(ConfigValue value) {
    return value.line() == 0 ? fileName : fileName + ", line " + value.line();
  }

  /// The names of the feeds.
  Set<String> feeds() {
    return Set.copyOf(feeds);
  }

  String fileName() {
    return fileName;
  }

  /// Returns the errors for unknown keys, duplicate keys and sections that are not maps.
  List<ConfigMistake> mistakes() {
    return List.copyOf(mistakes);
  }
}
