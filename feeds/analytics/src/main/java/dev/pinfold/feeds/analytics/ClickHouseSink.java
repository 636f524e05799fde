package dev.pinfold.feeds.analytics;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Column;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.HttpLink;
import dev.pinfold.feeds.Pace;
import dev.pinfold.feeds.Page;
import dev.pinfold.feeds.PinRow;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.RowJson;
import dev.pinfold.feeds.Sink;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Stores rows in ClickHouse over HTTP. The table `NAME_rows` keeps the version of each row with
/// the highest fencing token, and views expose the current state. The progress is stored in the row
/// with the empty key, so `TRUNCATE` also resets it.
public final class ClickHouseSink implements Sink.Rebuildable {
  /// Each insert makes a part, and too many parts end all inserts.
  private static final Pace PACE =
      new Pace(5_000, 50_000, Duration.ofSeconds(1), Duration.ofSeconds(10));

  /// Bytes of keys in a query, which may have 256 KiB.
  private static final int KEYS_BYTES_MAX = 200_000;

  /// Codes of errors that blame a value: it cannot be parsed, is too large, or breaks a constraint.
  private static final Set<String> OF_DATA = Set.of("25", "26", "41", "72", "131", "469");

  private static final String TABLE_TOO_LARGE = "359";

  private static final String AS_WRITTEN =
      " SETTINGS date_time_output_format = 'iso', output_format_json_quote_64bit_integers = 0, output_format_json_named_tuples_as_objects = 1 FORMAT JSONEachRow";

  static final String PINS = Column.join(PinRow.COLUMNS, ClickHouseSink::definition);

  private static final String PRESENT =
      "SELECT * EXCEPT (stamp, removed, progress) FROM %s FINAL WHERE removed = 0";

  static final Map<String, String> VIEWS =
      Map.of(
          "_requests",
          "SELECT r.id AS id, r.owner AS owner, cid, r.name AS name, status, size, "
              + Column.join(Column.after("name", PinRow.REQUEST_COLUMNS), each -> field("r", each))
              + " FROM %s ARRAY JOIN requests AS r",
          "_placements",
          "SELECT cid, size, "
              + Column.join(PinRow.PLACEMENT_COLUMNS, each -> field("p", each))
              + " FROM %s ARRAY JOIN placements AS p");

  private final HttpLink link;
  private final String name;
  private final Row.Kind kind;

  /// @param name of letters, digits and `_`, perhaps behind a database and a dot
  public ClickHouseSink(Remote remote, String name, Row.Kind kind) {
    this.link = new HttpLink(remote);
    this.name = name;
    this.kind = kind;
  }

  private static String definition(Column<?> column) {
    return column.name()
        + switch (column.type()) {
          case TEXT -> " String";
          case ENUM -> " LowCardinality(String)";
          case UUID -> " UUID";
          case INT -> " Int32";
          case LONG -> " Int64";
          case TIME -> " DateTime64(3, 'UTC')";
          case NULLABLE_TIME -> " Nullable(DateTime64(3, 'UTC'))";
          case TEXT_ARRAY -> " Array(String)";
          case ROWS ->
              " Array(Tuple(" + Column.join(column.fields(), ClickHouseSink::definition) + "))";
        };
  }

  private static String field(String tuple, Column<?> column) {
    String value = column.name().equals("metadata") ? "CAST(%s, 'Map(String, String)')" : "%s";
    return value.formatted(tuple + "." + column.name()) + " AS " + column.name();
  }

  @Override
  public Pace pace() {
    return PACE;
  }

  @Override
  public Copy open() throws IOException {
    Copy rows = table("_rows");
    run("CREATE VIEW IF NOT EXISTS " + name + " AS " + PRESENT.formatted(name + "_rows"));
    if (kind == Row.Kind.PINS) {
      for (Map.Entry<String, String> view : VIEWS.entrySet()) {
        run(
            "CREATE VIEW IF NOT EXISTS "
                + name
                + view.getKey()
                + " AS "
                + view.getValue().formatted(name));
      }
    }
    return rows;
  }

  @Override
  public Copy openNext() throws IOException {
    return table("_next");
  }

  private Copy table(String suffix) throws IOException {
    run(
        """
      CREATE TABLE IF NOT EXISTS %s (%s, stamp Int64, removed UInt8, progress String)
      ENGINE = ReplacingMergeTree(stamp) ORDER BY %s
      SETTINGS index_granularity = 1024, fsync_after_insert = 1, fsync_part_directory = 1
      """
            .formatted(
                name + suffix,
                kind == Row.Kind.PINS ? PINS : "id String, document String",
                kind.key()));
    return new Rows(name + suffix);
  }

  @Override
  public void promote() throws IOException {
    run("EXCHANGE TABLES " + name + "_rows AND " + name + "_next");
  }

  @Override
  public void dropNext() throws IOException {
    if (!isOurs(name + "_next")) {
      return;
    }
    String drop = "DROP TABLE IF EXISTS " + name + "_next";
    HttpResponse<byte[]> answer = send(drop);
    // Servers before version 23.12 do not know the setting, so it is sent only if it is needed.
    if (code(answer).equals(TABLE_TOO_LARGE)) {
      answer = send(drop + " SETTINGS max_table_size_to_drop = 0");
    }
    link.body(answer);
  }

  /// Returns whether a table exists and has the columns that a feed adds to its rows.
  private boolean isOurs(String table) throws IOException {
    int dot = table.indexOf('.');
    String sql =
        "SELECT name FROM system.columns WHERE database = %s AND table = %s AND name IN ('stamp', 'removed', 'progress')"
            .formatted(
                dot < 0 ? "currentDatabase()" : literal(table.substring(0, dot)),
                literal(table.substring(dot + 1)));
    return select(sql).size() == 3;
  }

  @Override
  public void close() {
    link.close();
  }

  private byte[] run(String sql) throws IOException {
    return link.body(send(sql));
  }

  private HttpResponse<byte[]> send(String sql) throws IOException {
    // Without the parameter, a failure may follow a status of success.
    return link.call(
        "POST", "/?wait_end_of_query=1", "text/plain; charset=utf-8", sql.getBytes(UTF_8));
  }

  private static String code(HttpResponse<byte[]> answer) {
    return answer.headers().firstValue("X-ClickHouse-Exception-Code").orElse("");
  }

  private List<JsonNode> select(String sql) throws IOException {
    return RowJson.MAPPER
        .readerFor(JsonNode.class)
        .<JsonNode>readValues(run(sql + AS_WRITTEN))
        .readAll();
  }

  /// A text as a literal in which nothing but letters and digits stands for itself.
  private static String literal(String text) {
    StringBuilder literal = new StringBuilder("'");
    for (byte each : text.getBytes(UTF_8)) {
      if (each > 0 && Character.isLetterOrDigit(each)) {
        literal.append((char) each);
      } else {
        HexFormat.of().toHexDigits(literal.append("\\x"), each);
      }
    }
    return literal.append('\'').toString();
  }

  private final class Rows implements Copy {
    private final String table;

    Rows(String table) {
      this.table = table;
    }

    @Override
    public @Nullable String progress() throws IOException {
      List<JsonNode> found =
          select("SELECT progress FROM " + table + " FINAL WHERE " + kind.key() + " = ''");
      return found.isEmpty() ? null : found.getFirst().path("progress").asText();
    }

    @Override
    public void save(String progress, long stamp) throws IOException {
      insert(RowJson.write(Map.of("progress", progress, "stamp", stamp, "removed", 1)));
    }

    @Override
    public Map<String, Refusal> write(Batch batch) throws IOException {
      insert(
          RowJson.bytes(
              json -> {
                for (Row row : batch.rows()) {
                  RowJson.line(
                      json,
                      _ -> {
                        row.columns(json);
                        json.writeNumberField("stamp", batch.stamp());
                      });
                }
                for (String key : batch.removed().keySet()) {
                  json.writeObject(Map.of(kind.key(), key, "stamp", batch.stamp(), "removed", 1));
                  json.writeRaw('\n');
                }
              }));
      return Map.of();
    }

    private void insert(byte[] lines) throws IOException {
      String sql =
          "INSERT INTO "
              + table
              + " SETTINGS async_insert = 0, date_time_input_format = 'best_effort', input_format_skip_unknown_fields = 0 FORMAT JSONEachRow";
      HttpResponse<byte[]> answer =
          link.call(
              "POST",
              "/?wait_end_of_query=1&query=" + URLEncoder.encode(sql, UTF_8),
              "application/x-ndjson",
              lines);
      if (OF_DATA.contains(code(answer))) {
        throw new RefusedException(link.reason(answer), null);
      }
      link.body(answer);
    }

    @Override
    public List<Row> differing(List<Row> rows) throws IOException {
      Set<JsonNode> found = new HashSet<>();
      // Neighbours share the blocks that are read for them.
      Iterator<String> keys = rows.stream().map(Row::key).sorted().iterator();
      while (keys.hasNext()) {
        StringJoiner some = new StringJoiner(",", " AND " + kind.key() + " IN (", ")");
        while (keys.hasNext() && some.length() < KEYS_BYTES_MAX) {
          some.add(literal(keys.next()));
        }
        found.addAll(select(PRESENT.formatted(table) + some));
      }
      return rows.stream().filter(row -> !found.contains(RowJson.tree(row::columns))).toList();
    }

    @Override
    public Page<String> keys(@Nullable String after, int max) throws IOException {
      String sql =
          "SELECT %1$s FROM %2$s FINAL WHERE %1$s > %3$s AND removed = 0 ORDER BY %1$s LIMIT "
              .formatted(kind.key(), table, literal(after == null ? "" : after));
      return Page.ofKeys(
          select(sql + max).stream().map(row -> row.path(kind.key()).asText()).toList(), max);
    }
  }
}
