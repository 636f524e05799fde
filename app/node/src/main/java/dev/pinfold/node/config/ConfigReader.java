package dev.pinfold.node.config;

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

/// Reads one key after the other and gathers what is wrong with them. A key that is wrong reads as
/// its default, so that the others can be looked at, too.
///
/// Used by one thread.
final class ConfigReader {

  /// What a URL may have before its host.
  private static final Pattern CREDENTIALS = Pattern.compile("//[^/@]*@");

  private final ConfigLayers layers;
  private final List<ConfigMistake> mistakes = new ArrayList<>();
  private final Map<String, String> given = new TreeMap<>();
  private final List<Path> privateFiles = new ArrayList<>();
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
        origin = found.origin();
        T value = setting.type().read(found.value(), found.base());
        if (!Objects.equals(value, fallback(setting))) {
          given.put(setting.path(), shown(found.value(), value));
        }
        return value;
      }
    } catch (UnsuitableValueException e) {
      wrong(setting, e.wrong(), setting.type().allowed(), origin);
    } catch (YamlText.SyntaxException _) {
      wrong(setting, "the value is not YAML", setting.type().allowed(), origin);
    }
    return fallback(setting);
  }

  /// A value without the secrets in it: users with passwords are no text, and print none.
  private static String shown(ConfigValue written, @Nullable Object value) {
    String text =
        written instanceof ConfigValue.Text(String plain, _) ? plain : String.valueOf(value);
    return withoutCredentials(text);
  }

  /// A text without what URLs in it have before their hosts.
  static String withoutCredentials(String text) {
    return CREDENTIALS.matcher(text).replaceAll("//");
  }

  private static <T extends @Nullable Object> T fallback(Setting<T> setting) {
    try {
      return setting
          .type()
          .read(ConfigLayers.oneLine(setting.fallback(), setting.type()), Path.of(""));
    } catch (YamlText.SyntaxException e) {
      throw new IllegalStateException("The default of " + setting.path() + " is not YAML", e);
    }
  }

  /// Reads the file with secrets that a key names; null if it names none.
  <T> @Nullable T load(Setting<@Nullable Path> setting, Function<Path, T> load) {
    Path file = get(setting);
    if (file == null) {
      return null;
    }
    privateFiles.add(file);
    try {
      return load.apply(file);
    } catch (UnsuitableValueException e) {
      wrong(setting, e.wrong(), setting.type().allowed());
      return null;
    }
  }

  /// Whether nothing was wrong with the keys so far; else it is no use to compare them.
  boolean sound(Setting<?>... settings) {
    for (Setting<?> setting : settings) {
      if (unsound.contains(setting)) {
        return false;
      }
    }
    return true;
  }

  /// Notes what is wrong with a key.
  void wrong(Setting<?> setting, String wrong, String allowed) {
    String origin = layers.origin(setting);
    try {
      ConfigLayers.Given given = layers.find(setting);
      origin = given == null ? "default" : given.origin();
    } catch (YamlText.SyntaxException _) {
      // Then its origin has no line.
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

  /// Notes that the value of a key is secret, and with it the file that it stands in.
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

  /// What is not as by default, by its path, without secrets.
  Map<String, String> given() {
    return Collections.unmodifiableMap(given);
  }

  /// All that was wrong so far.
  List<ConfigMistake> mistakes() {
    return List.copyOf(mistakes);
  }
}
