package dev.pinfold.cql.scylla;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The parsed form of a statement, with the restrictions that ScyllaDB has and Cassandra lacks.
/// Cassandra itself enforces those that both have.
public final class Restrictions {

  /// `db/config.cc`: `max_partition_key_restrictions_per_query` and
  /// `max_clustering_key_restrictions_per_query`.
  private static final int KEYS_MAX = 100;

  /// `cql3/util.cc`: `validate_timestamp`.
  private static final Duration FUTURE_MAX = Duration.ofDays(3);

  /// `cql3/functions/functions.cc`, `time_uuid_fcts.hh` and `cql3/Cql.g`. Cassandra 5 has many
  /// more, including all names with underscores.
  private static final Set<String> FUNCTIONS =
      Set.of("count", "max", "min", "now", "token", "totimestamp", "ttl", "uuid", "writetime");

  private static final String MARKER = "(?:\\?|:\\w+)";
  private static final Pattern MARKERS = Pattern.compile(MARKER);
  private static final Pattern DATA = Pattern.compile("(select|insert|update|delete) .*");
  private static final Pattern TABLE = Pattern.compile("\\b(?:from|into|update) ([\\w.]+)");
  private static final Pattern CALL = Pattern.compile("(\\w+)\\(");
  private static final Pattern TIMESTAMP = Pattern.compile("\\btimestamp " + MARKER);
  private static final Pattern INSERT = Pattern.compile("\\(([^)]*)\\) values \\(");
  private static final Pattern WHERE =
      Pattern.compile(" where (.*?)(?: order by | per partition | limit | allow | if |$)");
  private static final Pattern RELATION =
      Pattern.compile("(token\\([^)]*\\)|\\([^)]*\\)|\\w+) (=|in|[<>]=?) (.+?)(?: and |$)");
  private static final Pattern CONDITIONS = Pattern.compile(" if (.*)");

  /// The primary key columns of a table, in order.
  public record Keys(List<String> partition, List<String> clustering) {
    public static final Keys NONE = new Keys(List.of(), List.of());
  }

  /// @param marker the index of the bound value, or -1 if the right side is not a bind marker
  private record Relation(List<String> columns, boolean isTuple, String operator, int marker) {}

  private final String text;
  private final String table;
  private final Keys keys;
  private final List<Relation> relations = new ArrayList<>();

  private Restrictions(String text, String table, Keys keys) {
    this.text = text;
    this.table = table;
    this.keys = keys;
  }

  /// Parses a statement.
  ///
  /// @param keys maps a table name, as the statement writes it, to the table's primary key
  public static Restrictions of(String statement, Function<String, Keys> keys) {
    String text =
        statement
            .replaceAll("'[^']*'", "''")
            .replaceAll("\\s+", " ")
            .strip()
            .toLowerCase(Locale.ROOT);
    Matcher table = TABLE.matcher(text);
    if (!DATA.matcher(text).matches() || !table.find()) {
      return new Restrictions("", "", Keys.NONE);
    }
    Restrictions parsed = new Restrictions(text, table.group(1), keys.apply(table.group(1)));
    parsed.parseWhere();
    parsed.parseInsert();
    return parsed;
  }

  private void parseWhere() {
    Matcher where = WHERE.matcher(text);
    if (!where.find()) {
      return;
    }
    Matcher relation = RELATION.matcher(text);
    for (int at = where.start(1); at < where.end(1); at = relation.end()) {
      if (!relation.region(at, where.end(1)).lookingAt()) {
        throw new IllegalArgumentException("cannot parse the WHERE clause of: " + text);
      }
      String left = relation.group(1);
      if (!left.startsWith("token(")) {
        relations.add(
            new Relation(
                names(left.replaceAll("[()]", "")),
                left.startsWith("("),
                relation.group(2),
                relation.group(3).matches(MARKER) ? markersBefore(relation.start(3)) : -1));
      }
    }
  }

  /// Treats each inserted value as an equality, so that [#marker] finds the row's key.
  private void parseInsert() {
    Matcher insert = INSERT.matcher(text);
    if (text.startsWith("insert") && insert.find()) {
      int at = insert.end();
      for (String column : names(insert.group(1))) {
        boolean bound = MARKERS.matcher(text).region(at, text.length()).lookingAt();
        relations.add(new Relation(List.of(column), false, "=", bound ? markersBefore(at) : -1));
        at = text.indexOf(", ", at) + 2;
      }
    }
  }

  private static List<String> names(String list) {
    return List.of(list.split(", ?", -1));
  }

  private int markersBefore(int position) {
    return (int) MARKERS.matcher(text).region(0, position).results().count();
  }

  /// Returns why ScyllaDB rejects the statement whatever its values are, or null.
  public @Nullable String refusal() {
    // db/virtual_tables.cc: all virtual tables are in the keyspace "system".
    if (table.startsWith("system_views.")) {
      return "Keyspace system_views does not exist";
    }
    for (Matcher call = CALL.matcher(text); call.find(); ) {
      if (!FUNCTIONS.contains(call.group(1))) {
        return "Unknown function " + call.group(1) + " called";
      }
    }
    List<Relation> tuples = relations.stream().filter(Relation::isTuple).toList();
    for (Relation tuple : tuples) {
      // cql3/expr/restrictions.cc: validate_multi_column_relation.
      if (Collections.indexOfSubList(keys.clustering(), tuple.columns()) != 0) {
        return "Clustering columns may not be skipped in multi-column relations";
      }
    }
    // cql3/restrictions/statement_restrictions.cc: has_mc_clustering.
    if (!tuples.isEmpty() && singles(keys.clustering()).findAny().isPresent()) {
      return "Mixing single column relations and multi column relations on clustering columns is"
          + " not allowed";
    }
    return null;
  }

  /// Returns why ScyllaDB rejects these bound values, or null.
  @Nullable String refusal(List<ByteBuffer> values) {
    // cql3/restrictions/statement_restrictions.cc: error_if_exceeds_partition_key_limit and
    // error_if_exceeds_clustering_key_limit. Tuples are exempt.
    for (List<String> columns : List.of(keys.partition(), keys.clustering())) {
      long product =
          singles(columns)
              .filter(relation -> relation.operator().equals("in") && relation.marker() >= 0)
              .map(relation -> values.get(relation.marker()))
              .mapToLong(list -> list.getInt(list.position()))
              .reduce(1, Math::multiplyExact);
      if (product > KEYS_MAX) {
        return "cartesian product size " + product + " is greater than maximum " + KEYS_MAX;
      }
    }
    Matcher timestamp = TIMESTAMP.matcher(text);
    if (timestamp.find()) {
      ByteBuffer micros = values.get(markersBefore(timestamp.start()));
      if (micros.hasRemaining()
          && micros.getLong(micros.position()) / 1_000
              > Instant.now().plus(FUTURE_MAX).toEpochMilli()) {
        return "Cannot provide a timestamp more than 3 days into the future";
      }
    }
    return null;
  }

  private Stream<Relation> singles(List<String> columns) {
    return relations.stream()
        .filter(relation -> !relation.isTuple() && columns.contains(relation.columns().getFirst()));
  }

  String table() {
    return table;
  }

  Keys keys() {
    return keys;
  }

  boolean isSelect() {
    return text.startsWith("select");
  }

  boolean isConditional() {
    return CONDITIONS.matcher(text).find();
  }

  /// Returns whether the condition needs a column. `IF EXISTS` and `IF NOT EXISTS` need all.
  boolean conditionReads(String column) {
    Matcher conditions = CONDITIONS.matcher(text);
    return conditions.find()
        && conditions.group(1).matches("(not )?exists.*|(.* and )?" + column + " .*");
  }

  /// Returns the index of the bound value that a key column equals, or -1.
  int marker(String column) {
    return singles(List.of(column))
        .filter(relation -> relation.operator().equals("="))
        .mapToInt(Relation::marker)
        .findFirst()
        .orElse(-1);
  }
}
