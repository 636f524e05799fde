package dev.pinfold.node.config;

import dev.pinfold.node.config.value.ConfigValue;
import dev.pinfold.node.config.value.Setting;
import dev.pinfold.node.config.value.YamlText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Prints the effective value of every key and its source: the file, the environment or the command
/// line. Secrets are omitted so that the output can be shared.
final class EffectiveConfig {

  private static final String HIDDEN = "not shown";

  /// Matches strings that need no quotes in YAML.
  private static final Pattern PLAIN =
      Pattern.compile("[A-Za-z0-9./][A-Za-z0-9./_-]*(:[\\w./-]+)*");

  private EffectiveConfig() {}

  /// @param layers a configuration that has already been validated
  static String print(ConfigLayers layers, NodeConfig config) {
    StringBuilder text = new StringBuilder();
    List<Setting<?>> all = new ArrayList<>(Settings.ALL);
    layers.feeds().forEach(feed -> all.addAll(feed.all));
    for (Setting<?> setting : all) {
      text.append(setting.path() + ": " + value(setting, layers, config) + "\n");
    }
    return text.toString();
  }

  private static String value(Setting<?> setting, ConfigLayers layers, NodeConfig config) {
    try {
      ConfigLayers.Given found = layers.find(setting);
      if (found == null) {
        // The default of this one key depends on the store.
        return setting.equals(ShardsSettings.BALANCE) && config.shards() != null
            ? Boolean.toString(config.shards().steering().balances())
            : setting.fallback();
      }
      boolean isSecret = setting.equals(Settings.CLUSTER_CREDENTIALS);
      return (isSecret ? HIDDEN : written(found.value())) + "   # " + found.origin();
    } catch (YamlText.SyntaxException e) {
      throw new IllegalStateException("a validated value failed to parse", e);
    }
  }

  private static String written(ConfigValue value) {
    return switch (value) {
      case ConfigValue.Nothing _ -> "null";
      case ConfigValue.Text(String text, _) -> written(ConfigReader.withoutCredentials(text));
      case ConfigValue.Items(List<ConfigValue> items, _) ->
          items.stream().map(EffectiveConfig::written).collect(Collectors.joining(", ", "[", "]"));
      case ConfigValue.Members(Map<String, ConfigValue> members, _) ->
          members.entrySet().stream()
              .map(member -> quoted(member.getKey()) + ": " + written(member.getValue()))
              .collect(Collectors.joining(", ", "{", "}"));
    };
  }

  private static String written(String text) {
    return PLAIN.matcher(text).matches() ? text : quoted(text);
  }

  private static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }
}
