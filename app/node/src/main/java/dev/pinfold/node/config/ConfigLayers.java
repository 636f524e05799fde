package dev.pinfold.node.config;

import dev.pinfold.base.ClosestName;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The layers of the configuration: the command line counts more than the environment, which counts
/// more than the file.
///
/// @param file the keys of the file; none if there is no file
/// @param base the directory of the file, where relative paths in it begin
/// @param environment variables by name
/// @param overrides values by path
record ConfigLayers(
    FileKeys file, Path base, Map<String, String> environment, Map<String, String> overrides) {

  private static final Path HERE = Path.of("");

  private static final String COMMAND_LINE = "command line";

  /// A value with its origin and the directory where relative paths in it begin.
  record Given(ConfigValue value, String origin, Path base) {}

  /// Finds the value of the layer that counts most; null if none sets the key.
  ///
  /// @throws YamlText.SyntaxException if a list or map in one line is not YAML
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

  /// A value as it stands in an environment variable, an option or a default.
  static ConfigValue oneLine(String text, ValueType<?> type) throws YamlText.SyntaxException {
    if (text.isEmpty() || text.equals("null")) {
      return new ConfigValue.Nothing(!text.isEmpty(), 0);
    }
    boolean yaml = type.structured() && (text.startsWith("[") || text.startsWith("{"));
    return yaml ? YamlText.parse(text) : new ConfigValue.Text(text, 0);
  }

  /// The layer that sets the key; the file if none does.
  String origin(Setting<?> setting) {
    if (overrides.containsKey(setting.path())) {
      return COMMAND_LINE;
    }
    return environment.containsKey(setting.variable())
        ? "environment variable " + setting.variable()
        : file.fileName();
  }

  /// The keys of each feed that any layer names.
  List<FeedSettings> feeds() {
    Set<String> names = new TreeSet<>(file.feeds());
    overrides.keySet().forEach(path -> FeedSettings.nameIn(path).ifPresent(names::add));
    environment
        .keySet()
        .forEach(variable -> FeedSettings.nameInVariable(variable).ifPresent(names::add));
    return names.stream().map(FeedSettings::new).toList();
  }

  /// Mistakes in names of keys, in all layers.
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
