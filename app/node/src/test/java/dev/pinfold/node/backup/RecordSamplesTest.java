package dev.pinfold.node.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// Reads and rewrites the stored records in `record-samples.jsonl`. Never edit the `json` of a
/// sample that a release has written.
class RecordSamplesTest {

  private static final JsonMapper JSON = new JsonMapper();
  private static final Path SAMPLES =
      Path.of("src/test/resources/dev/pinfold/node/backup/record-samples.jsonl");
  private static final String SOURCES = "/src/main/java/";

  /// The tables of the product, by kind and type.
  static final Map<String, RecordTable<?>> TABLES = new TreeMap<>();

  /// A stored record.
  ///
  /// @param by the release whose code has written it; `hand` if it was written by hand
  /// @param values the result of reading it, as [#describe] prints it
  /// @param added the fields that the type writes although the sample lacks them. Release 1.0.0
  ///   must treat each of them like an absent one
  record Sample(
      String kind,
      String id,
      String by,
      String type,
      JsonNode json,
      String values,
      List<String> added) {

    String table() {
      return kind + " " + type;
    }
  }

  @BeforeAll
  static void findTables() throws IOException, ReflectiveOperationException {
    List<Path> sources = new ArrayList<>();
    for (String layer : List.of("pins", "content", "feeds", "app")) {
      try (Stream<Path> files = Files.walk(Path.of("../..", layer))) {
        files
            .filter(file -> file.toString().matches(".*" + SOURCES + ".*java"))
            .forEach(sources::add);
      }
    }
    for (Path source : sources) {
      if (Files.readString(source).contains(" RecordTable<")) {
        String name = source.toString().replaceAll(".*" + SOURCES + "|\\.java$", "");
        for (Class<?> type : Class.forName(name.replace('/', '.')).getNestMembers()) {
          for (Field field : type.getDeclaredFields()) {
            if (Modifier.isStatic(field.getModifiers())
                && field.trySetAccessible()
                && field.get(null) instanceof RecordTable<?> table) {
              String typeName = table.type().getName().replaceAll(".*\\.", "").replace('$', '.');
              TABLES.put(table.kind().storedName() + " " + typeName, table);
            }
          }
        }
      }
    }
  }

  private static List<Sample> samples() throws IOException {
    return JSON.readerFor(Sample.class).<Sample>readValues(Files.readAllBytes(SAMPLES)).readAll();
  }

  @Test
  void everyKindHasAType() {
    Set<RecordKind> missing = EnumSet.allOf(RecordKind.class);
    TABLES.values().forEach(table -> missing.remove(table.kind()));

    // The records that release 1.0.0 has left of these kinds are never read.
    assertEquals(EnumSet.of(RecordKind.CONTENT_PLANNER, RecordKind.TIER_DUE), missing);
  }

  @Test
  void everyTypeHasASample() throws IOException {
    Set<String> missing = new TreeSet<>(TABLES.keySet());
    samples().forEach(sample -> missing.remove(sample.table()));

    assertEquals(Set.of(), missing);
  }

  @TestFactory
  Stream<DynamicTest> readsAndRewritesEachSample() throws IOException {
    return samples().stream()
        .map(sample ->
            DynamicTest.dynamicTest(
                sample.table() + " " + sample.id(),
                () -> {
                  RecordTable<?> table = TABLES.get(sample.table());
                  assertNotNull(table, "no RecordTable reads " + sample.table());
                  check(table, sample);
                }));
  }

  private static <T> void check(RecordTable<T> table, Sample sample)
      throws IOException, ReflectiveOperationException {
    byte[] stored = JSON.writeValueAsBytes(sample.json());
    T record = table.decode(stored);
    Set<String> expected = new TreeSet<>(leaves(sample.json(), ""));
    expected.addAll(sample.added());

    assertEquals(sample.values(), describe(record), sample.table());
    assertEquals(expected, leaves(JSON.readTree(table.encode(record, stored)), ""), sample.table());
  }

  /// Returns `PATH=VALUE` for each scalar and empty container, except for nulls.
  static Set<String> leaves(JsonNode json, String path) {
    Set<String> leaves = new TreeSet<>();
    json.forEachEntry((name, value) -> leaves.addAll(leaves(value, path + "/" + name)));
    for (int i = 0; json.isArray() && i < json.size(); i++) {
      leaves.addAll(leaves(json.get(i), path + "/" + i));
    }
    if (json.isEmpty() && !json.isNull() && !(json.isObject() && path.isEmpty())) {
      leaves.add(path + "=" + json);
    }
    return leaves;
  }

  /// Prints like [Record#toString], but with sorted sets and maps, and without type names.
  static String describe(@Nullable Object value) throws ReflectiveOperationException {
    StringJoiner parts = new StringJoiner(", ", "[", "]");
    if (value instanceof Map<?, ?> map) {
      Set<String> entries = new TreeSet<>();
      for (Map.Entry<?, ?> entry : map.entrySet()) {
        entries.add(entry.getKey() + "=" + describe(entry.getValue()));
      }
      entries.forEach(parts::add);
    } else if (value instanceof Collection<?> collection) {
      Collection<String> elements = value instanceof Set ? new TreeSet<>() : new ArrayList<>();
      for (Object element : collection) {
        elements.add(describe(element));
      }
      elements.forEach(parts::add);
    } else if (value instanceof Record
        || (value != null && value.getClass().isAnnotationPresent(JsonAutoDetect.class))) {
      for (Field field : value.getClass().getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers()) && field.trySetAccessible()) {
          parts.add(field.getName() + "=" + describe(field.get(value)));
        }
      }
    } else {
      return String.valueOf(value);
    }
    return parts.toString();
  }
}
