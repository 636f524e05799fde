package dev.pinfold.node.config.value;

import dev.pinfold.pins.StorageClass;
import dev.pinfold.pins.allocation.BalancedAllocator;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses the storage classes by name.
public final class ClassesType implements ValueType<Map<String, StorageClass>> {

  private static final int CLASSES_MAX = 100;
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
  private static final List<String> KEYS =
      List.of("tags", "replication.min", "replication.max", "allocate-by");

  @Override
  public Map<String, StorageClass> read(ConfigValue value, Path base) {
    if (members(value).size() > CLASSES_MAX) {
      throw new UnsuitableValueException("more than " + CLASSES_MAX + " classes are declared");
    }
    Map<String, StorageClass> classes = new TreeMap<>();
    members(value)
        .forEach(
            (name, definition) -> {
              try {
                classes.put(name, readClass(name, definition, base));
              } catch (UnsuitableValueException e) {
                throw new UnsuitableValueException("class \"" + name + "\": " + e.wrong());
              }
            });
    return Collections.unmodifiableMap(classes);
  }

  private static StorageClass readClass(String name, ConfigValue definition, Path base) {
    if (!NAME.matcher(name).matches()) {
      throw new UnsuitableValueException(
          "a name must start with a letter or digit, and have at most 64 letters, digits, '.', '_' or '-'");
    }
    Map<String, ConfigValue> keys = new HashMap<>(members(definition));
    members(keys.remove("replication"))
        .forEach((key, factor) -> keys.put("replication." + key, factor));
    for (String key : keys.keySet()) {
      if (!KEYS.contains(key)) {
        throw new UnsuitableValueException("unknown key \"" + key + "\"");
      }
    }
    Map<String, String> tags = new HashMap<>();
    members(keys.get("tags"))
        .forEach((tag, wanted) -> tags.put(tag, ValueTypes.tag().read(wanted, base)));
    int min = factor(keys.getOrDefault("replication.min", keys.get("replication.max")), base);
    int max = factor(keys.getOrDefault("replication.max", keys.get("replication.min")), base);
    if (min > max || Integer.signum(min) != Integer.signum(max)) {
      throw new UnsuitableValueException(
          "the replication factors must both be -1, or satisfy 1 <= min <= max");
    }
    ConfigValue domains = keys.get("allocate-by");
    return new StorageClass(
        tags,
        min,
        max,
        domains == null ? null : ValueTypes.list(ValueTypes.tag()).read(domains, base));
  }

  private static int factor(@Nullable ConfigValue value, Path base) {
    return value == null
        ? 0
        : Math.toIntExact(
            ValueTypes.number(-1, BalancedAllocator.PEERS_OF_PIN_MAX).read(value, base));
  }

  private static Map<String, ConfigValue> members(@Nullable ConfigValue value) {
    if (value == null) {
      return Map.of();
    }
    if (value instanceof ConfigValue.Members group) {
      return group.members();
    }
    throw new UnsuitableValueException(value.shown() + " is not a group of keys");
  }

  @Override
  public String allowed() {
    return "{NAME: {tags: {TAG: VALUE, ...}, replication: {min: N, max: N}, allocate-by: [TAG, ...]}, ...}";
  }

  @Override
  public boolean structured() {
    return true;
  }
}
