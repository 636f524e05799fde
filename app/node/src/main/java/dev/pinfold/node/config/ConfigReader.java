package dev.pinfold.node.config;

import dev.pinfold.node.config.value.ConfigMistake;
import dev.pinfold.node.config.value.ConfigValue;
import dev.pinfold.node.config.value.Setting;
import dev.pinfold.node.config.value.UnsuitableValueException;
import dev.pinfold.node.config.value.YamlText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads configuration keys and collects their errors. An invalid key reads as its default, so that
/// all errors can be reported at once.
/// Not thread-safe.
final class ConfigReader {

  /// Matches the user information in a URL.
  private static final Pattern CREDENTIALS = Pattern.compile("//[^/@]*@");

  private final ConfigLayers layers;
  private final List<ConfigMistake> mistakes = new ArrayList<>();
  private final Map<String, String> given = new TreeMap<>();
  private final Map<String, Object> values = new TreeMap<>();
  private final List<Path> privateFiles = new ArrayList<>();
  private final Set<Setting<?>> set = new HashSet<>();
  private final Set<Setting<?>> unsound = new HashSet<>();

  ConfigReader(ConfigLayers layers) {
    this.layers = layers;
    mistakes.addAll(layers.strangers());
  }

  /// The value of the key, or its default.
  <T extends @Nullable Object> T get(Setting<T> setting) {
    String origin = layers.origin(setting);
    try {
      ConfigLayers.Given found = layers.find(setting);
      if (found != null) {
        set.add(setting);
        origin = found.origin();
        T value = setting.type().read(found.value(), found.base());
        if (!Objects.equals(value, fallback(setting))) {
          given.put(setting.path(), shown(found.value(), value));
          values.putIfAbsent(setting.path(), value == null ? "null" : value);
        }
        return value;
      }
    } catch (UnsuitableValueException e) {
      wrong(setting, e.wrong(), setting.type().allowed(), origin);
    } catch (YamlText.SyntaxException _) {
      wrong(setting, "the value is not valid YAML", setting.type().allowed(), origin);
    }
    return fallback(setting);
  }

  /// Returns whether a source sets a key that has been read, even if only to its default.
  boolean isSet(Setting<?> setting) {
    return set.contains(setting);
  }

  /// Returns a value without secrets. Passwords are `Secret`s, which do not print their text.
  private static String shown(ConfigValue written, @Nullable Object value) {
    String text =
        written instanceof ConfigValue.Text(String plain, _) ? plain : String.valueOf(value);
    return withoutCredentials(text);
  }

  /// Removes the user information from all URLs in a string.
  static String withoutCredentials(String text) {
    return CREDENTIALS.matcher(text).replaceAll("//");
  }

  private static <T extends @Nullable Object> T fallback(Setting<T> setting) {
    try {
      return setting
          .type()
          .read(ConfigLayers.oneLine(setting.fallback(), setting.type()), Path.of(""));
    } catch (YamlText.SyntaxException e) {
      throw new IllegalStateException("The default of " + setting.path() + " is not valid YAML", e);
    }
  }

  /// Reads the secret file that a key names. Returns null if the key is not set.
  <T> @Nullable T load(Setting<@Nullable Path> setting, Function<Path, T> load) {
    Path file = get(setting);
    if (file == null) {
      return null;
    }
    privateFiles.add(file);
    try {
      T loaded = load.apply(file);
      values.put(setting.path(), loaded);
      return loaded;
    } catch (UnsuitableValueException e) {
      wrong(setting, e.wrong(), setting.type().allowed());
      return null;
    }
  }

  /// Returns whether these keys are valid so far. Cross-checks are skipped otherwise.
  boolean sound(Setting<?>... settings) {
    for (Setting<?> setting : settings) {
      if (unsound.contains(setting)) {
        return false;
      }
    }
    return true;
  }

  /// Records an error for a key.
  void wrong(Setting<?> setting, String wrong, String allowed) {
    String origin = layers.origin(setting);
    try {
      ConfigLayers.Given given = layers.find(setting);
      origin = given == null ? "default" : given.origin();
    } catch (YamlText.SyntaxException _) {
      // Report the source without a line number.
    }
    wrong(setting, wrong, allowed, origin);
  }

  private void wrong(Setting<?> setting, String wrong, String allowed, String origin) {
    unsound.add(setting);
    ConfigMistake mistake = new ConfigMistake(setting.path(), wrong, allowed, origin);
    if (!mistakes.contains(mistake)) {
      mistakes.add(mistake);
    }
  }

  /// Marks a key as secret. If it is set in the configuration file, that file must be private.
  void isSecret(Setting<?> setting) {
    String origin = layers.origin(setting);
    if (!origin.isEmpty() && origin.equals(layers.file().fileName())) {
      privateFiles.add(Path.of(origin));
    }
  }

  /// The files that secrets were read from.
  List<Path> privateFiles() {
    return List.copyOf(privateFiles);
  }

  /// Returns the non-default values by key, without secrets.
  Map<String, String> given() {
    return Collections.unmodifiableMap(given);
  }

  /// Returns the parsed non-default values by key. A secret file has its loaded content.
  Map<String, Object> values() {
    return Collections.unmodifiableMap(values);
  }

  /// Returns the errors collected so far.
  List<ConfigMistake> mistakes() {
    return List.copyOf(mistakes);
  }
}
