package dev.pinfold.node.config;

import dev.pinfold.base.ClosestName;
import dev.pinfold.node.config.value.ConfigMistake;
import dev.pinfold.node.config.value.ConfigValue;
import dev.pinfold.node.config.value.Setting;
import dev.pinfold.node.config.value.ValueType;
import dev.pinfold.node.config.value.YamlText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The configuration sources. The command line overrides the environment, which overrides the file.
/// @param file the keys in the file; empty without a file
/// @param base the directory against which the file's relative paths are resolved
/// @param environment environment variables by name
/// @param overrides command line values by key
record ConfigLayers(
    FileKeys file, Path base, Map<String, String> environment, Map<String, String> overrides) {

  private static final Path HERE = Path.of("");

  private static final String COMMAND_LINE = "command line";

  /// A value, its source, and the directory against which its relative paths are resolved.
  record Given(ConfigValue value, String origin, Path base) {}

  /// Returns the value from the source with the highest precedence, or null if no source sets the
  /// key.
  /// @throws YamlText.SyntaxException if an inline list or map is not valid YAML
  @Nullable Given find(Setting<?> setting) throws YamlText.SyntaxException {
    String override = overrides.get(setting.path());
    if (override != null) {
      return new Given(oneLine(override, setting.type()), origin(setting), HERE);
    }
    String variable = environment.get(setting.variable());
    if (variable != null) {
      return new Given(oneLine(variable, setting.type()), origin(setting), HERE);
    }
    ConfigValue value = file.find(setting);
    return value == null ? null : new Given(value, file.place(value), base);
  }

  /// Parses a single-line value from an environment variable, an option or a default.
  static ConfigValue oneLine(String text, ValueType<?> type) throws YamlText.SyntaxException {
    if (text.isEmpty() || text.equals("null")) {
      return new ConfigValue.Nothing(!text.isEmpty(), 0);
    }
    boolean yaml = type.structured() && (text.startsWith("[") || text.startsWith("{"));
    return yaml ? YamlText.parse(text) : new ConfigValue.Text(text, 0);
  }

  /// Returns the source that sets the key, or the file name if no source does.
  String origin(Setting<?> setting) {
    if (overrides.containsKey(setting.path())) {
      return COMMAND_LINE;
    }
    return environment.containsKey(setting.variable())
        ? "environment variable " + setting.variable()
        : file.fileName();
  }

  /// Returns the keys of every feed that any source mentions.
  List<FeedSettings> feeds() {
    Set<String> names = new TreeSet<>(file.feeds());
    overrides.keySet().forEach(path -> FeedSettings.nameIn(path).ifPresent(names::add));
    environment
        .keySet()
        .forEach(variable -> FeedSettings.nameInVariable(variable).ifPresent(names::add));
    return names.stream().map(FeedSettings::new).toList();
  }

  /// Returns the existing files that the settings name, by key. Invalid values are omitted.
  Map<String, List<Path>> files() {
    List<Setting<?>> settings = new ArrayList<>(Settings.ALL);
    feeds().forEach(feed -> settings.addAll(feed.all));
    // The server writes this file, and does not read it.
    settings.remove(Settings.LOG_ACCESS);
    ConfigReader reader = new ConfigReader(this);
    Map<String, List<Path>> files = new TreeMap<>();
    for (Setting<?> setting : settings) {
      Object value = reader.get(setting);
      for (Object item : value instanceof List<?> list ? list : Collections.singletonList(value)) {
        if (item instanceof Path path && Files.isRegularFile(path)) {
          files.computeIfAbsent(setting.path(), _ -> new ArrayList<>()).add(path);
        }
      }
    }
    return files;
  }

  /// Returns the errors for unknown keys in all sources.
  List<ConfigMistake> strangers() {
    List<ConfigMistake> mistakes = new ArrayList<>(file.mistakes());
    for (String path : overrides.keySet()) {
      if (path.startsWith(FeedSettings.PREFIX)) {
        if (!FeedSettings.isKey(path)) {
          mistakes.add(FeedSettings.stranger(path, COMMAND_LINE));
        }
      } else if (!Settings.PATHS.contains(path)) {
        mistakes.add(
            ConfigMistake.unknownKey(path, ClosestName.of(path, Settings.PATHS), COMMAND_LINE));
      }
    }
    mistakes.addAll(Variables.mistakes(environment));
    return mistakes;
  }
}
