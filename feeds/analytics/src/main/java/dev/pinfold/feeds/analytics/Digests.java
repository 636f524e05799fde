package dev.pinfold.feeds.analytics;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.SipHash;
import dev.pinfold.feeds.Page;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.RowJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A local DuckDB table with the digests of a sink's rows. It lets a full scan read the sink once
/// instead of once per page. The digest of a deletion is 0.
final class Digests {
  private final Duck duck;

  /// Creates the empty table.
  Digests(Duck duck) throws IOException {
    this.duck = duck;
    duck.run("CREATE OR REPLACE TABLE known (key VARCHAR, stamp BIGINT, digest BIGINT)");
  }

  static long of(Row row) {
    byte[] line = RowJson.bytes(json -> RowJson.line(json, row::columns));
    return SipHash.hash(0, 0, line, 0, line.length);
  }

  /// Adds versions.
  ///
  /// @param key the name of the key column
  /// @param rows a table expression with that column, `stamp` and `digest`
  void add(String key, String rows) throws IOException {
    duck.run("INSERT INTO known SELECT " + key + ", stamp, digest FROM " + rows);
  }

  /// Keeps only the current versions, sorted by key. Call it after the initial versions are added.
  void sort() throws IOException {
    duck.run(
        "CREATE OR REPLACE TABLE known AS SELECT key, max(stamp) AS stamp, arg_max(digest, stamp) AS digest FROM known GROUP BY key ORDER BY key");
  }

  /// Evaluates an expression for each of the keys that currently has a row.
  private Set<String> present(List<String> keys, String expression) throws IOException {
    Set<String> found = new HashSet<>();
    duck.each(
        found::add,
        "SELECT "
            + expression
            + " FROM known WHERE key IN (SELECT unnest(from_json(?, '[\"VARCHAR\"]'))) GROUP BY key HAVING arg_max(digest, stamp) <> 0",
        new String(RowJson.write(keys), UTF_8));
    return found;
  }

  List<Row> differing(List<Row> rows) throws IOException {
    Set<String> digests = present(rows.stream().map(Row::key).toList(), "arg_max(digest, stamp)");
    return rows.stream().filter(row -> !digests.contains(String.valueOf(of(row)))).toList();
  }

  Page<String> keys(@Nullable String after, int max) throws IOException {
    List<String> keys = new ArrayList<>();
    duck.each(
        keys::add,
        "SELECT key FROM known WHERE key > ? AND digest <> 0 ORDER BY key LIMIT " + max,
        after == null ? "" : after);
    return new Page<>(List.copyOf(present(keys, "key")), Page.ofKeys(keys, max).next());
  }

  void drop() throws IOException {
    duck.run("DROP TABLE known");
  }
}
