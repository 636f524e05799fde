package dev.pinfold.feeds.databases;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Column;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Page;
import dev.pinfold.feeds.PinRow;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.RowJson;
import java.io.IOException;
import java.time.OffsetDateTime;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes the tables of one schema. Each batch is a transaction that first raises the fencing token
/// in `pinfold_feed`, which locks out older writers. Rows are sent as one JSON array and unpacked
/// by the server, so writes and comparisons use the same SQL expressions.
///
/// @param prefix the prefix of the table names, for which `@` stands in the SQL of this class
record PostgresCopy(PostgresLink link, Row.Kind kind, DocumentTable layout, String prefix)
    implements Copy {
  /// A table, and what it gets of the rows `given`.
  private record Part(String table, String columns, String wanted) {}

  private static final List<Column<PinRow>> SCALARS =
      Column.after("cid", PinRow.COLUMNS).stream()
          .filter(c -> c.type() != Column.Type.ROWS)
          .toList();
  private static final String PIN = "cid, " + Column.join(SCALARS, Column::name);
  private static final String REQUEST =
      "cid, id, " + Column.join(Column.after("owner", PinRow.REQUEST_COLUMNS), Column::name);
  private static final String METADATA_OBJECT =
      "coalesce((SELECT jsonb_object_agg(m ->> 'key', m -> 'value') FROM jsonb_array_elements(metadata) m), '{}')";

  private static final List<Part> PINS =
      List.of(
          new Part("pins", PIN, "SELECT " + PIN + " FROM given"),
          new Part(
              "requests",
              REQUEST,
              "SELECT " + REQUEST.replaceFirst("\\bmetadata\\b", METADATA_OBJECT) + " FROM asked "),
          new Part(
              "placements",
              "cid, " + Column.join(PinRow.PLACEMENT_COLUMNS, Column::name),
              "SELECT cid, p.* FROM given, jsonb_to_recordset(placements) p(%s)"
                  .formatted(typed(PinRow.PLACEMENT_COLUMNS))),
          new Part(
              "events",
              "cid, at, kind, owner_id, peer, details",
              """
              SELECT cid, at, kind, nullif(owner_id, 0), nullif(peer, ''), details
              FROM given, jsonb_to_recordset(events) e(at timestamptz, kind text, owner_id int, peer text, details text)
              """));

  private static final String GIVEN_PINS =
      """
      WITH given AS (SELECT * FROM jsonb_to_recordset(?::jsonb) g(%s, events jsonb)),
      asked AS (SELECT cid, r.* FROM given, jsonb_to_recordset(requests) r(%s))
      """
          .formatted(typed(PinRow.COLUMNS), typed(PinRow.REQUEST_COLUMNS));

  private static final String OWNERS =
      """
      INSERT INTO @owners (id, name) SELECT owner_id, max(owner) FROM asked GROUP BY 1
      ON CONFLICT (id) DO UPDATE SET name = excluded.name WHERE @owners.name <> excluded.name
      """;

  /// Matches the JSON escape for U+0000, which PostgreSQL cannot store.
  private static final Pattern NUL = Pattern.compile("(?<!\\\\)((?:\\\\\\\\)*+)\\\\u0000");

  private static String typed(List<? extends Column<?>> columns) {
    return Column.join(columns, each -> each.name() + " " + type(each));
  }

  private static String type(Column<?> column) {
    return switch (column.type()) {
      case TEXT, ENUM -> "text";
      case UUID -> "uuid";
      case INT -> "integer";
      case LONG -> "bigint";
      case TIME, NULLABLE_TIME -> "timestamptz";
      case TEXT_ARRAY -> "text[]";
      case ROWS -> "jsonb";
    };
  }

  /// Replaces the placeholders in a DDL script with the definitions of the non-key columns.
  static String withColumns(String script) {
    Function<Column<?>, String> define =
        c -> c.name() + " " + type(c) + (c.type() == Column.Type.NULLABLE_TIME ? "" : " NOT NULL");
    return script
        .replace("{pins}", Column.join(SCALARS, define))
        .replace(
            "{requests}", Column.join(Column.after("owner_id", PinRow.REQUEST_COLUMNS), define))
        .replace(
            "{placements}", Column.join(Column.after("peer", PinRow.PLACEMENT_COLUMNS), define));
  }

  private List<String> run(String sql, Object... parameters) throws IOException {
    return link.run(sql.replace("@", prefix), parameters);
  }

  private List<String> read(String sql, Object... parameters) throws IOException {
    return link.read(sql.replace("@", prefix), parameters);
  }

  private List<Part> parts() {
    return kind == Row.Kind.PINS
        ? PINS
        : List.of(
            new Part("documents", layout.names(), "SELECT " + layout.names() + " FROM given"));
  }

  private String given() {
    return kind == Row.Kind.PINS
        ? GIVEN_PINS
        : "WITH given AS (SELECT " + layout.unpacked() + " FROM jsonb_array_elements(?::jsonb) g) ";
  }

  private static String array(MappedRows rows) {
    byte[] bytes =
        RowJson.bytes(
            json -> {
              json.writeStartArray();
              for (MappedRows.Mapped mapped : rows.accepted()) {
                json.writeStartObject();
                mapped.row().members(json);
                if (mapped.row() instanceof PinRow pin) {
                  pin.writeEvents(json);
                } else {
                  writeFields(mapped.values(), json);
                }
                json.writeEndObject();
              }
              json.writeEndArray();
            });
    String text = new String(bytes, UTF_8);
    return text.contains("\\u0000") ? NUL.matcher(text).replaceAll("$1\uFFFD") : text;
  }

  private static void writeFields(Map<String, Object> values, JsonGenerator json)
      throws IOException {
    json.writeObjectFieldStart("fields");
    for (Map.Entry<String, Object> field : values.entrySet()) {
      json.writeStringField(
          field.getKey(),
          field.getValue() instanceof OffsetDateTime time
              ? time.toInstant().toString()
              : field.getValue().toString());
    }
    json.writeEndObject();
  }

  @Override
  public @Nullable String progress() throws IOException {
    return read("SELECT progress FROM @pinfold_feed WHERE progress IS NOT NULL").stream()
        .findAny()
        .orElse(null);
  }

  private void fence(long stamp) throws IOException {
    String raise =
        "INSERT INTO @pinfold_feed AS f (stamp) VALUES (?) ON CONFLICT (single) DO UPDATE SET stamp = excluded.stamp WHERE f.stamp <= excluded.stamp RETURNING 1";
    if (run(raise, stamp).isEmpty()) {
      throw new IOException(
          "write rejected: another server has written to the sink with a newer fencing token");
    }
  }

  @Override
  public void save(String progress, long stamp) throws IOException {
    fence(stamp);
    run("UPDATE @pinfold_feed SET progress = ?", progress);
    link.commit();
  }

  @Override
  public Map<String, Refusal> write(Batch batch) throws IOException {
    MappedRows rows = layout.map(batch.rows());
    if (prefix.isEmpty()) {
      // One transaction for all of them could exhaust PostgreSQL's lock table.
      for (String month : DocumentTable.missingPartitions(link, layout.months(rows))) {
        fence(batch.stamp());
        DocumentTable.createPartition(link, month);
        link.commit();
      }
    }
    fence(batch.stamp());
    Object keys = rows.changedKeys(batch).toArray(String[]::new);
    List<String> owners =
        kind == Row.Kind.PINS
            ? run("SELECT DISTINCT owner_id FROM @requests WHERE cid = ANY (?)", keys)
            : List.of();
    run("DELETE FROM @" + parts().getFirst().table() + " WHERE " + kind.key() + " = ANY (?)", keys);
    StringBuilder insert = new StringBuilder(given());
    for (Part part : parts()) {
      insert.append(
          ", into_%1$s AS (INSERT INTO @%1$s (%2$s) %3$s) "
              .formatted(part.table(), part.columns(), part.wanted()));
    }
    run(insert + (kind == Row.Kind.PINS ? OWNERS : "SELECT 1"), array(rows));
    if (!owners.isEmpty()) {
      run(
          "DELETE FROM @owners o WHERE id = ANY (?::int[]) AND (SELECT max(created) FROM @requests WHERE owner_id = o.id) IS NULL",
          (Object) owners.toArray(String[]::new));
    }
    link.commit();
    return rows.refused();
  }

  @Override
  public List<Row> differing(List<Row> rows) throws IOException {
    StringJoiner all = new StringJoiner(" UNION ", given(), "");
    for (Part part : parts()) {
      String found =
          "SELECT %s FROM @%s WHERE %3$s = ANY (ARRAY(SELECT %3$s FROM given))"
              .formatted(part.columns(), part.table(), kind.key());
      all.add(
          "SELECT " + kind.key() + " FROM (" + part.wanted() + " EXCEPT " + found + ") missing");
      // The store forgets old events without a change, so only those of a stranger are too many.
      String surplus =
          part.table().equals("events")
              ? "SELECT cid, owner_id FROM (%s) f WHERE owner_id > 0 EXCEPT SELECT cid, owner_id FROM (%s) w(cid, at, kind, owner_id)"
              : "%s EXCEPT %s";
      all.add(
          "SELECT "
              + kind.key()
              + " FROM ("
              + surplus.formatted(found, part.wanted())
              + ") surplus");
    }
    if (kind == Row.Kind.PINS) {
      all.add("SELECT cid FROM asked JOIN @owners o ON o.id = owner_id WHERE o.name <> owner");
    }
    try {
      MappedRows mapped = layout.map(rows);
      Set<String> keys = new HashSet<>(read(all.toString(), array(mapped)));
      keys.addAll(mapped.refused().keySet());
      return rows.stream().filter(row -> keys.contains(row.key())).toList();
    } catch (RefusedException _) {
      // One of them is no value for PostgreSQL, so it is not there.
      int half = rows.size() / 2;
      return half == 0
          ? rows
          : Stream.concat(
                  differing(rows.subList(0, half)).stream(),
                  differing(rows.subList(half, rows.size())).stream())
              .toList();
    }
  }

  @Override
  public Page<String> keys(@Nullable String after, int max) throws IOException {
    return Page.ofKeys(
        read(
            "SELECT %1$s FROM @%2$s WHERE %1$s > ? ORDER BY 1 LIMIT ?"
                .formatted(kind.key(), parts().getFirst().table()),
            after == null ? "" : after,
            max),
        max);
  }

  @Override
  public void close() throws IOException {
    link.close();
  }
}
