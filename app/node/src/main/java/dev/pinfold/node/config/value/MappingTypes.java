package dev.pinfold.node.config.value;

import dev.pinfold.feeds.databases.DocumentField;
import dev.pinfold.feeds.databases.GraphMapping;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The value types of the keys that map a feed's documents to columns or to a graph.
public final class MappingTypes {
  private static final int FIELDS_MAX = 100;
  private static final Pattern LABEL = Pattern.compile("[A-Za-z]\\w{0,62}");
  private static final String LABELS = "up to 63 letters, digits and '_', starting with a letter";
  private static final ValueType<DocumentField.Type> TYPE =
      ValueTypes.choice(DocumentField.Type.class);
  private static final ValueType<String> PATH =
      ValueTypes.matching(
          Pattern.compile("[^.]+(\\.[^.]+){0,31}"), "a field path", "names separated by dots");

  private MappingTypes() {}

  private record Group<T>(BiFunction<ConfigValue, Path, T> parser, String allowed)
      implements ValueType<T> {
    @Override
    public T read(ConfigValue value, Path base) {
      return parser.apply(value, base);
    }

    @Override
    public boolean structured() {
      return true;
    }
  }

  /// The name of a column or property.
  public static ValueType<String> fieldName() {
    return ValueTypes.matching(LABEL, "a valid field name", LABELS);
  }

  /// A node label or relationship type.
  public static ValueType<String> label() {
    return ValueTypes.scalar(
        "a valid label or relationship type",
        LABELS,
        (text, _) -> {
          if (GraphMapping.RESERVED.contains(text)) {
            throw new UnsuitableValueException(text + " is reserved for feeds of pins");
          }
          return LABEL.matcher(text).matches() ? text : null;
        });
  }

  /// Typed fields, in the order of their definitions.
  public static ValueType<List<DocumentField>> fields() {
    return new Group<>(
        MappingTypes::readFields,
        "{NAME: TYPE, NAME: {type: TYPE, path: PATH}, ...} with the types " + TYPE.allowed());
  }

  private static List<DocumentField> readFields(ConfigValue value, Path base) {
    if (members(value).size() > FIELDS_MAX) {
      throw new UnsuitableValueException("more than " + FIELDS_MAX + " fields are declared");
    }
    List<DocumentField> fields = new ArrayList<>();
    members(value)
        .forEach(
            (name, definition) -> {
              try {
                fields.add(readField(name, definition, base));
              } catch (UnsuitableValueException e) {
                throw new UnsuitableValueException("field \"" + name + "\": " + e.wrong());
              }
            });
    return List.copyOf(fields);
  }

  private static DocumentField readField(String name, ConfigValue definition, Path base) {
    if (!LABEL.matcher(name).matches() || name.equals("id") || name.equals("document")) {
      throw new UnsuitableValueException(
          "a name must have " + LABELS + ", and must not be id or document");
    }
    if (!(definition instanceof ConfigValue.Members)) {
      return new DocumentField(name, TYPE.read(definition, base), name);
    }
    List<ConfigValue> keys = exactly(definition, "type", "path");
    return new DocumentField(name, TYPE.read(keys.get(0), base), PATH.read(keys.get(1), base));
  }

  /// A relationship type with its endpoints.
  public static ValueType<GraphMapping.Relationships> relationship() {
    return new Group<>(
        (value, base) -> {
          List<ConfigValue> keys = exactly(value, "type", "from", "to");
          return new GraphMapping.Relationships(
              label().read(keys.get(0), base),
              readEndpoint(keys.get(1), base),
              readEndpoint(keys.get(2), base));
        },
        "{type: TYPE, from: {label: LABEL, path: PATH}, to: {label: LABEL, path: PATH}}");
  }

  private static GraphMapping.Endpoint readEndpoint(ConfigValue value, Path base) {
    List<ConfigValue> keys = exactly(value, "label", "path");
    return new GraphMapping.Endpoint(label().read(keys.get(0), base), PATH.read(keys.get(1), base));
  }

  /// Returns the values of a group that must have exactly these keys.
  private static List<ConfigValue> exactly(ConfigValue value, String... keys) {
    Map<String, ConfigValue> members = members(value);
    if (!members.keySet().equals(Set.of(keys))) {
      throw new UnsuitableValueException(
          "expected the keys " + List.of(keys) + ", but found " + members.keySet());
    }
    return Stream.of(keys).map(key -> Objects.requireNonNull(members.get(key))).toList();
  }

  private static Map<String, ConfigValue> members(ConfigValue value) {
    if (value instanceof ConfigValue.Members group) {
      return group.members();
    }
    throw new UnsuitableValueException(value.shown() + " is not a group of keys");
  }
}
