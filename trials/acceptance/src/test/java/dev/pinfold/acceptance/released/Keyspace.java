package dev.pinfold.acceptance.released;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.metadata.schema.ColumnMetadata;
import com.datastax.oss.driver.api.core.metadata.schema.TableMetadata;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.cassandra.Database;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;

/// A keyspace as statements that make it again: its schema, and its rows with the times at which
/// they were written and how long they had yet to live.
public final class Keyspace {

  /// The table options in Cassandra's description of a table that ScyllaDB does not accept.
  private static final String CASSANDRA_OPTION =
      "(additional_write_policy|allow_auto_snapshot|cdc|compression|memtable|extensions"
          + "|incremental_backups|read_repair) = (\\{[^}]*}|\\S+) AND ";

  private static final JsonMapper JSON = new JsonMapper();
  private static final String NAME = "${keyspace}";

  /// Of a row that is nothing but its key no time is told.
  private static final long EARLY = 1;

  private Keyspace() {}

  /// When a value was written, and how many seconds it has yet; 0 for ever.
  private record Written(long at, int left) implements Comparable<Written> {

    @Override
    public int compareTo(Written other) {
      return at == other.at ? Integer.compare(left, other.left) : Long.compare(at, other.at);
    }
  }

  static List<String> dump(CqlSession session, String keyspace) throws IOException {
    List<String> statements = new ArrayList<>();
    for (Row row : session.execute("DESCRIBE KEYSPACE " + keyspace)) {
      String made = row.getString("create_statement");
      statements.add(
          made.replaceAll("\\s+", " ")
              .replaceFirst(
                  "(CREATE (?:KEYSPACE|TYPE|TABLE|INDEX) )" + keyspace,
                  "$1" + Matcher.quoteReplacement(NAME)));
    }
    for (TableMetadata table :
        session.getMetadata().getKeyspace(keyspace).orElseThrow().getTables().values()) {
      rows(session, keyspace, table, statements);
    }
    return statements;
  }

  private static void rows(
      CqlSession session, String keyspace, TableMetadata table, List<String> statements)
      throws IOException {
    List<String> key =
        table.getPrimaryKey().stream().map(column -> column.getName().asCql(true)).toList();
    List<String> values =
        table.getColumns().values().stream()
            .map((ColumnMetadata column) -> column.getName().asCql(true))
            .filter(column -> !key.contains(column))
            .toList();
    List<String> asked = new ArrayList<>(key);
    for (String column : values) {
      asked.add(column);
      asked.add("writetime(" + column + ") AS at_" + column);
      asked.add("ttl(" + column + ") AS left_" + column);
    }
    String name = table.getName().asCql(true);
    // JSON holds each type as CQL reads it again.
    String select = "SELECT JSON %s FROM %s.%s".formatted(String.join(", ", asked), keyspace, name);
    for (Row row : session.execute(select)) {
      JsonNode whole = JSON.readTree(row.getString(0));
      Map<Written, ObjectNode> parts = new TreeMap<>();
      for (String column : values) {
        JsonNode at = whole.path("at_" + column);
        if (!at.isNull()) {
          Written written = new Written(at.asLong(), whole.path("left_" + column).asInt());
          part(parts, written, whole, key).set(column, whole.path(column));
        }
      }
      if (parts.isEmpty()) {
        part(parts, new Written(EARLY, 0), whole, key);
      }
      parts.forEach((written, part) -> statements.add(insert(name, part, written)));
    }
  }

  private static ObjectNode part(
      Map<Written, ObjectNode> parts, Written written, JsonNode whole, List<String> key) {
    return parts.computeIfAbsent(
        written,
        _ -> {
          ObjectNode part = JSON.createObjectNode();
          key.forEach(column -> part.set(column, whole.path(column)));
          return part;
        });
  }

  private static String insert(String table, ObjectNode part, Written written) {
    return "INSERT INTO %s.%s JSON '%s' DEFAULT UNSET USING TIMESTAMP %d%s;"
        .formatted(
            NAME,
            table,
            part.toString().replace("'", "''"),
            written.at(),
            written.left() == 0 ? "" : " AND TTL " + written.left());
  }

  /// Makes a keyspace of that name.
  public static void restore(CqlSession session, String keyspace, List<String> statements) {
    List<CompletionStage<?>> rows = new ArrayList<>();
    for (String statement : statements) {
      String mine = statement.replace(NAME, keyspace);
      if (mine.startsWith("CREATE")) {
        session.execute(
            Database.SCYLLADB.isSelected()
                ? mine.replaceAll(CASSANDRA_OPTION, "").replace("'99p'", "'99PERCENTILE'")
                : mine);
      } else {
        rows.add(session.executeAsync(mine));
      }
    }
    rows.forEach(row -> row.toCompletableFuture().join());
  }
}
