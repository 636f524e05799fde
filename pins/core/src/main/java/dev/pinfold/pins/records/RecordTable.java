package dev.pinfold.pins.records;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.Registry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Reads and writes the records of one [RecordKind] as Java records. Thread-safe.
///
/// Each component is a JSON field in snake case, so renaming a component changes the stored format.
/// Times and durations are milliseconds, enums are in lower case, and nulls are omitted. [AsText],
/// [CamelCase] and Jackson's annotations override these rules.
///
/// An absent field is read as null if the component is [Nullable]. Otherwise it is read as zero,
/// false, the epoch, or an empty string or collection. Other components are required.
public final class RecordTable<T> {

  private final RecordKind kind;
  private final JavaType type;
  private final JsonMapper mapper;
  private final @Nullable T absent;

  private RecordTable(RecordKind kind, JavaType type, JsonMapper mapper, @Nullable T absent) {
    this.kind = kind;
    this.type = type;
    this.mapper = mapper;
    this.absent = absent;
  }

  public static <T> RecordTable<T> of(RecordKind kind, Class<T> type) {
    return new RecordTable<>(kind, RecordMapper.JSON.constructType(type), RecordMapper.JSON, null);
  }

  /// Creates a table of a generic type.
  public static <T> RecordTable<T> of(RecordKind kind, TypeReference<T> type) {
    return new RecordTable<>(kind, RecordMapper.JSON.constructType(type), RecordMapper.JSON, null);
  }

  /// Returns a table with this default record, instead of the one that has only absent fields.
  public RecordTable<T> withDefault(T record) {
    return new RecordTable<>(kind, type, mapper, record);
  }

  /// Returns a table whose records follow the rules of another stored format.
  public RecordTable<T> withMapper(JsonMapper other) {
    return new RecordTable<>(kind, type, other, absent);
  }

  public RecordKind kind() {
    return kind;
  }

  public Class<?> type() {
    return type.getRawClass();
  }

  public @Nullable T get(Registry registry, String id) {
    byte[] json = registry.get(kind.storedName(), id);
    return json == null ? null : decode(json);
  }

  /// Returns a record, or the [default][#withDefault] if it does not exist.
  public T getOrDefault(Registry registry, String id) {
    return orDefault(get(registry, id));
  }

  /// Replaces null with the [default][#withDefault].
  public T orDefault(@Nullable T record) {
    return record != null ? record : absent != null ? absent : decode(new byte[] {'{', '}'});
  }

  public boolean contains(Registry registry, String id) {
    return registry.get(kind.storedName(), id) != null;
  }

  /// Stores a record unless the id has one, and returns the stored one.
  public T putIfAbsent(Registry registry, String id, T record) {
    return orDefault(update(registry, id, old -> old == null ? record : old));
  }

  /// Stores a record. An existing one is replaced, including its unknown fields.
  public void put(Registry registry, String id, T record) {
    registry.put(kind.storedName(), id, encode(record));
  }

  /// Changes a record atomically, and keeps the fields that another release has added to it.
  ///
  /// @param change maps the record or null to the new one or null; it may run more than once
  /// @return the new record as it is stored, or null
  public @Nullable T update(Registry registry, String id, UnaryOperator<@Nullable T> change) {
    byte[] written =
        registry.update(
            kind.storedName(),
            id,
            stored -> {
              T before = stored == null ? null : decode(stored);
              // Most records have no unknown field, and need no merge.
              boolean known = before == null || Arrays.equals(encode(before), stored);
              T after = change.apply(before);
              return after == null ? null : encode(after, known ? null : stored);
            });
    return written == null ? null : decode(written);
  }

  /// Changes a record like [#update], with the [default][#withDefault] in place of null.
  public T edit(Registry registry, String id, UnaryOperator<T> change) {
    return orDefault(
        update(
            registry,
            id,
            old -> {
              T changed = change.apply(orDefault(old));
              return changed.equals(orDefault(null)) ? null : changed;
            }));
  }

  /// Replaces or removes an existing record if it meets a condition. Unknown fields are dropped, as
  /// they must be if they describe the progress that `next` supersedes.
  public void replaceIf(Registry registry, String id, Predicate<T> condition, @Nullable T next) {
    byte[] json = next == null ? null : encode(next);
    registry.update(
        kind.storedName(),
        id,
        stored -> stored != null && condition.test(decode(stored)) ? json : stored);
  }

  /// Removes a record, and returns whether it existed.
  public boolean remove(Registry registry, String id) {
    return registry.remove(kind.storedName(), id);
  }

  /// Lists up to `max` records with ids after `after`, in the order of their ids.
  public SortedMap<String, T> list(Registry registry, String after, int max) {
    return decodeAll(registry.list(kind.storedName(), after, max));
  }

  /// Lists like [#list(Registry, String, int)], but only ids that start with `prefix`.
  public SortedMap<String, T> list(Registry registry, String prefix, String after, int max) {
    return decodeAll(registry.list(kind.storedName(), prefix, after, max));
  }

  /// Returns whether any id starts with `prefix`, without decoding a record.
  public boolean hasAny(Registry registry, String prefix) {
    return !registry.list(kind.storedName(), prefix, "", 1).isEmpty();
  }

  /// Visits every record, in the order of the ids.
  public void forEach(Registry registry, BiConsumer<String, T> action) {
    registry.forEach(kind.storedName(), (id, json) -> action.accept(id, decode(json)));
  }

  /// Visits every record whose id starts with `prefix`, in the order of the ids.
  public void forEach(Registry registry, String prefix, BiConsumer<String, T> action) {
    SortedMap<String, T> page = list(registry, prefix, "", Registry.PAGE);
    page.forEach(action);
    while (page.size() == Registry.PAGE) {
      page = list(registry, prefix, page.lastKey(), Registry.PAGE);
      page.forEach(action);
    }
  }

  private SortedMap<String, T> decodeAll(SortedMap<String, byte[]> stored) {
    SortedMap<String, T> records = new TreeMap<>(stored.comparator());
    stored.forEach((id, json) -> records.put(id, decode(json)));
    return records;
  }

  public T decode(byte[] json) {
    try {
      return mapper.readValue(json, type);
    } catch (IOException e) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CORRUPT, ErrorCodes.INVALID_RECORD, "a registry record is corrupt")
              .with("kind", kind.storedName()),
          e);
    }
  }

  public byte[] encode(T record) {
    try {
      return mapper.writeValueAsBytes(record);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Encodes a record together with the unknown fields of the stored record that it replaces.
  public byte[] encode(T record, byte @Nullable [] stored) {
    if (stored == null) {
      return encode(record);
    }
    try {
      JsonNode changed = mapper.valueToTree(record);
      keepUnknown(mapper.readTree(stored), mapper.valueToTree(decode(stored)), changed);
      return mapper.writeValueAsBytes(changed);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Adds to `changed` the fields that `stored` has and `known` lacks, at every depth. An array
  /// element has no identity, so it keeps its unknown fields only while it is unchanged.
  private static void keepUnknown(JsonNode stored, JsonNode known, JsonNode changed) {
    if (changed instanceof ObjectNode object) {
      for (Map.Entry<String, JsonNode> field : stored.properties()) {
        String name = field.getKey();
        if (known.has(name)) {
          keepUnknown(field.getValue(), known.get(name), object.path(name));
        } else {
          object.putIfAbsent(name, field.getValue());
        }
      }
    } else if (changed.path(0).isObject() && known.size() == stored.size()) {
      Map<JsonNode, Integer> positions = new HashMap<>();
      for (int i = 0; i < known.size(); i++) {
        positions.putIfAbsent(known.path(i), i);
      }
      for (JsonNode element : changed) {
        Integer position = positions.get(element);
        if (position != null) {
          keepUnknown(stored.path(position), known.path(position), element);
        }
      }
    }
  }
}
