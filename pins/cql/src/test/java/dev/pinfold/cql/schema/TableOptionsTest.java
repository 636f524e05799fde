package dev.pinfold.cql.schema;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.cql.schema.Engine.Product;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The statements of the schema have only what each engine knows: types, options of tables, and
/// what stands in the maps of those. An engine refuses a table for one name that it does not know.
///
/// One version of Cassandra is there to try; these are the rules of the others, from their sources.
class TableOptionsTest {

  private static final Pattern TABLE =
      Pattern.compile(
          "(?s)CREATE TABLE IF NOT EXISTS (\\w+) \\(\\n(.*),\\n  PRIMARY KEY (\\(.*?\\))\\n\\)"
              + "(?: WITH (.*))?");
  private static final Pattern TYPE =
      Pattern.compile("(?s)CREATE TYPE IF NOT EXISTS (\\w+) \\(\\n(.*)\\n\\)");
  private static final Pattern COLUMN = Pattern.compile("(\\w+) (\\w+(?:<.*>)?)");
  private static final Pattern OPTION = Pattern.compile("(\\w+) = (\\{.*}|[0-9.]+)");
  private static final Pattern ENTRY = Pattern.compile("'(\\w+)': '([\\w.]+)'");

  private static final Set<String> TYPES =
      Set.of(
          "bigint", "blob", "boolean", "int", "smallint", "text", "timestamp", "tinyint", "uuid");

  private static final Set<String> BOTH =
      Set.of(
          "bloom_filter_fp_chance",
          "caching",
          "comment",
          "compaction",
          "compression",
          "crc_check_chance",
          "default_time_to_live",
          "gc_grace_seconds",
          "max_index_interval",
          "memtable_flush_period_in_ms",
          "min_index_interval",
          "speculative_retry",
          "cdc");
  private static final Set<String> CASSANDRA =
      Set.of("additional_write_policy", "memtable", "read_repair", "extensions");
  private static final Set<String> SCYLLA =
      Set.of(
          "paxos_grace_seconds", "synchronous_updates", "tombstone_gc", "per_partition_rate_limit");

  private static final Set<String> COMPACTION =
      Set.of(
          "class",
          "enabled",
          "min_threshold",
          "max_threshold",
          "tombstone_threshold",
          "tombstone_compaction_interval",
          "unchecked_tombstone_compaction");
  private static final Map<String, Set<String>> STRATEGIES =
      Map.of(
          "LeveledCompactionStrategy",
          Set.of("sstable_size_in_mb"),
          "TimeWindowCompactionStrategy",
          Set.of("compaction_window_unit", "compaction_window_size", "timestamp_resolution"));

  /// What an engine would refuse in a statement.
  private static List<String> wrong(Engine engine, String statement, Set<String> types) {
    Matcher type = TYPE.matcher(statement);
    if (type.matches()) {
      List<String> wrong = columns(type.group(2), types);
      types.add(type.group(1));
      return wrong;
    }
    Matcher table = TABLE.matcher(statement);
    if (!table.matches()) {
      return List.of("no table and no type: " + statement);
    }
    List<String> wrong = new ArrayList<>(columns(table.group(2), types));
    for (Map.Entry<String, String> option : options(table.group(4), wrong).entrySet()) {
      option(engine, option.getKey(), option.getValue(), wrong);
    }
    return wrong.stream().map(each -> table.group(1) + ": " + each).toList();
  }

  private static List<String> columns(String text, Set<String> types) {
    List<String> wrong = new ArrayList<>();
    for (String column : split(text.strip())) {
      Matcher matcher = COLUMN.matcher(column);
      if (!matcher.matches()) {
        wrong.add("no column: " + column);
        continue;
      }
      for (String part : matcher.group(2).split("[<>, ]+", 0)) {
        if (!types.contains(part) && !Set.of("frozen", "list", "set", "map").contains(part)) {
          wrong.add("no type: " + part);
        }
      }
      if (matcher.group(2).contains("<") && !matcher.group(2).startsWith("frozen<")) {
        wrong.add("not frozen: " + column);
      }
    }
    return wrong;
  }

  /// Cuts at the commas that are not in the brackets of a type.
  private static List<String> split(String text) {
    List<String> columns = new ArrayList<>();
    int depth = 0;
    int from = 0;
    for (int i = 0; i < text.length(); i++) {
      switch (text.charAt(i)) {
        case '<' -> depth++;
        case '>' -> depth--;
        case ',' -> {
          if (depth == 0) {
            columns.add(text.substring(from, i).strip());
            from = i + 1;
          }
        }
        default -> {}
      }
    }
    columns.add(text.substring(from).strip());
    return columns;
  }

  private static Map<String, String> options(@Nullable String text, List<String> wrong) {
    Map<String, String> options = new LinkedHashMap<>();
    for (String option : text == null ? new String[0] : text.split("\\s+AND ")) {
      Matcher matcher = OPTION.matcher(option);
      if (matcher.matches()) {
        options.put(matcher.group(1), matcher.group(2));
      } else if (!option.matches("CLUSTERING ORDER BY \\(\\w+ DESC, \\w+ DESC\\)")) {
        wrong.add("no option: " + option);
      }
    }
    return options;
  }

  private static void option(Engine engine, String name, String value, List<String> wrong) {
    Set<String> own = engine.product() == Product.SCYLLA ? SCYLLA : CASSANDRA;
    if (!BOTH.contains(name) && !own.contains(name)) {
      wrong.add(engine + " does not know " + name);
    }
    Map<String, String> entries = new LinkedHashMap<>();
    ENTRY.matcher(value).results().forEach(one -> entries.put(one.group(1), one.group(2)));
    switch (name) {
      case "compaction" -> {
        Set<String> known = new HashSet<>(COMPACTION);
        known.addAll(STRATEGIES.getOrDefault(entries.getOrDefault("class", ""), Set.of()));
        unknown(entries, known, name, wrong);
      }
      case "compression" -> {
        String algorithm = engine.product() == Product.SCYLLA ? "sstable_compression" : "class";
        unknown(entries, Set.of(algorithm, "chunk_length_in_kb"), name, wrong);
        if (!entries.containsKey(algorithm)) {
          wrong.add(engine + " misses " + algorithm + " in compression");
        }
      }
      case "tombstone_gc" -> {
        unknown(entries, Set.of("mode", "propagation_delay_in_seconds"), name, wrong);
        if (!Set.of("timeout", "repair", "disabled", "immediate")
            .contains(entries.getOrDefault("mode", ""))) {
          wrong.add("no mode of tombstone_gc: " + value);
        }
      }
      default -> {
        if (!value.matches("[0-9.]+")) {
          wrong.add("no number: " + name + " = " + value);
        }
      }
    }
  }

  private static void unknown(
      Map<String, String> entries, Set<String> known, String option, List<String> wrong) {
    for (String entry : entries.keySet()) {
      if (!known.contains(entry)) {
        wrong.add(entry + " is unknown in " + option);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "CASSANDRA, 4.1.5",
    "CASSANDRA, 5.0.9",
    "SCYLLA, 5.4.0",
    "SCYLLA, 6.2.3",
    "SCYLLA, 2024.1.3",
    "SCYLLA, 2025.1.0",
    "SCYLLA, 2025.4.0",
  })
  void eachEngineKnowsAllThatTheSchemaHas(Product product, String version) {
    Engine engine = Engine.of(product, version);
    Set<String> types = new HashSet<>(TYPES);
    List<String> wrong = new ArrayList<>(wrong(engine, SchemaClaims.CREATE_TABLE, types));
    for (SchemaVersion each : SchemaVersion.all()) {
      each.statements(engine).forEach(statement -> wrong.addAll(wrong(engine, statement, types)));
    }
    assertEquals(List.of(), wrong);
  }

  @Test
  void whatOneEngineRefusesIsFound() {
    Engine scylla = Engine.of(Product.SCYLLA, "6.2.3");
    String table = "CREATE TABLE IF NOT EXISTS a (\n  b int,\n  PRIMARY KEY ((b))\n) WITH ";
    String classic = table + "compression = {'class': 'LZ4Compressor'}";
    assertEquals(2, wrong(scylla, classic, TYPES).size());
    assertEquals(List.of(), wrong(Engine.of(Product.CASSANDRA, "5.0.9"), classic, TYPES));
    String collected = table + "gc_grace_seconds = 1 AND tombstone_gc = {'mode': 'timeout'}";
    assertEquals(List.of(), wrong(scylla, collected, TYPES));
    assertEquals(1, wrong(Engine.of(Product.CASSANDRA, "5.0.9"), collected, TYPES).size());
  }

  @Test
  void deletedRowsOfQueuesGoWithoutARepair() {
    Engine scylla = Engine.of(Product.SCYLLA, "2025.4.0");
    List<String> early = SchemaVersion.early();
    assertTrue(
        early.containsAll(List.of("pins_by_peer", "forget_queue", "feed")), early.toString());
    assertEquals(
        early.size(),
        SchemaVersion.all().stream()
            .flatMap(version -> version.statements(scylla).stream())
            .filter(statement -> statement.endsWith(" AND tombstone_gc = {'mode': 'timeout'}"))
            .count());
  }
}
