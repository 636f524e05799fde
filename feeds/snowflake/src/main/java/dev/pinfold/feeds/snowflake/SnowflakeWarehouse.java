package dev.pinfold.feeds.snowflake;

import dev.pinfold.feeds.Column;
import dev.pinfold.feeds.PinRow;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.analytics.Warehouse;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/// A Snowflake schema. A table stores each version in one VARIANT column, and the views give the
/// fields their types. Files pass through a temporary stage, which Snowflake deletes with the
/// session, so a failed load leaves nothing behind.
final class SnowflakeWarehouse implements Warehouse {
  /// The only column of a table. It also identifies the tables that a feed has created.
  private static final String COLUMN = "PINFOLD_ROW";

  private static final String STAMP = COLUMN + ":stamp::BIGINT";

  private final SnowflakeSession session;
  private final String database;
  private final String schema;
  private final Row.Kind kind;
  private final String key;
  private @Nullable String stage;

  SnowflakeWarehouse(SnowflakeSession session, String database, String schema, Row.Kind kind) {
    this.session = session;
    this.database = upper(database);
    this.schema = upper(schema);
    this.kind = kind;
    this.key = COLUMN + ":" + kind.key() + "::VARCHAR";
  }

  /// Snowflake resolves unquoted names in upper case.
  private static String upper(String name) {
    return name.toUpperCase(Locale.ROOT);
  }

  @Override
  public String identifier(String name) {
    return "\"%s\".\"%s\".\"%s\"".formatted(database, schema, upper(name));
  }

  @Override
  public Origin origin(String table) throws IOException {
    List<String> columns = new ArrayList<>();
    session.select(
        "SELECT column_name FROM \"%s\".information_schema.columns WHERE table_schema = '%s' AND table_name = '%s'"
            .formatted(database, schema, upper(table)),
        row -> columns.add(row.getString(1)));
    if (columns.isEmpty()) {
      return Origin.ABSENT;
    }
    return columns.contains(COLUMN) ? Origin.FEED : Origin.FOREIGN;
  }

  @Override
  public void createTable(String table) throws IOException {
    session.execute(
        "CREATE TABLE IF NOT EXISTS " + identifier(table) + " (" + COLUMN + " VARIANT)");
  }

  @Override
  public void createView(String view, String query) throws IOException {
    session.execute("CREATE VIEW IF NOT EXISTS " + identifier(view) + " AS " + query);
  }

  private static String field(String object, Column<?> column) {
    String type =
        switch (column.type()) {
          case TEXT, ENUM, UUID -> "VARCHAR";
          case INT, LONG -> "BIGINT";
          case TIME, NULLABLE_TIME -> "TIMESTAMP_TZ";
          case TEXT_ARRAY, ROWS -> "ARRAY";
        };
    return object + ":" + column.name() + "::" + type + " AS " + column.name();
  }

  @Override
  public String currentRows(String table) {
    return current(
        table,
        kind == Row.Kind.PINS
            ? Column.join(PinRow.COLUMNS, column -> field(COLUMN, column))
            : key + " AS id, " + COLUMN + ":document::VARCHAR AS document");
  }

  private String current(String table, String columns) {
    return """
        SELECT %1$s FROM (
          SELECT %2$s, ROW_NUMBER() OVER (PARTITION BY %3$s ORDER BY %4$s DESC) AS age FROM %5$s
        ) AS versions WHERE age = 1 AND NOT %2$s:removed::BOOLEAN"""
        .formatted(columns, COLUMN, key, STAMP, identifier(table));
  }

  @Override
  public String elements(String view, List<String> pinColumns, String array) {
    Stream<String> fields =
        PinRow.COLUMNS.stream()
            .filter(column -> column.name().equals(array))
            .flatMap(column -> column.fields().stream())
            .map(column -> field("e.value", column));
    return "SELECT %s FROM %s AS p, LATERAL FLATTEN(INPUT => p.%s) AS e"
        .formatted(
            Stream.concat(pinColumns.stream().map(column -> "p." + column), fields)
                .collect(Collectors.joining(", ")),
            identifier(view),
            array);
  }

  @Override
  public void load(String table, Path file, long lines) throws IOException {
    // Snowflake skips a file whose name it has loaded before.
    String name = UUID.randomUUID() + ".json.gz";
    Path compressed = file.toAbsolutePath().resolveSibling(name);
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(compressed), 1 << 16)) {
      Files.copy(file, out);
    }
    try {
      put(compressed);
    } finally {
      Files.delete(compressed);
    }
    long loaded =
        session.update(
            "COPY INTO %s FROM @%s/%s FILE_FORMAT = (TYPE = JSON) ON_ERROR = ABORT_STATEMENT PURGE = TRUE"
                .formatted(identifier(table), stage(), name));
    if (loaded != lines) {
      throw new IOException(
          "Snowflake loaded " + loaded + " of " + lines + " rows into " + identifier(table));
    }
  }

  private void put(Path file) throws IOException {
    String path = file.toString().replace("\\", "\\\\").replace("'", "\\'");
    session.select(
        "PUT 'file://%s' @%s AUTO_COMPRESS = FALSE OVERWRITE = TRUE".formatted(path, stage()),
        row -> {
          if (!"UPLOADED".equals(row.getString("status"))) {
            throw new IOException("the upload to Snowflake failed: " + row.getString("message"));
          }
        });
  }

  private String stage() throws IOException {
    if (stage == null) {
      String name = identifier("pinfold_" + UUID.randomUUID().toString().replace("-", ""));
      session.execute("CREATE TEMPORARY STAGE " + name);
      stage = name;
    }
    return stage;
  }

  @Override
  public @Nullable String progress(String table) throws IOException {
    List<String> found = new ArrayList<>();
    session.select(
        "SELECT %s:progress::VARCHAR FROM %s WHERE %s = '' ORDER BY %s DESC LIMIT 1"
            .formatted(COLUMN, identifier(table), key, STAMP),
        row -> found.add(row.getString(1)));
    return found.isEmpty() ? null : found.getFirst();
  }

  @Override
  public void digests(String table, DigestConsumer consumer) throws IOException {
    session.select(
        current(table, key + ", " + STAMP + ", " + COLUMN + ":digest::BIGINT"),
        row -> consumer.accept(row.getString(1), row.getLong(2), row.getLong(3)));
  }

  @Override
  public void compact(String table) throws IOException {
    session.execute(
        """
        DELETE FROM %1$s USING (
          SELECT %2$s AS latest_key, MAX(%3$s) AS latest_stamp FROM %1$s GROUP BY 1
        ) AS latest WHERE %2$s = latest_key AND %3$s < latest_stamp"""
            .formatted(identifier(table), key, STAMP));
  }

  /// Keeps the table itself, and with it the grants, policies and streams on it.
  @Override
  public void replace(String table, String source) throws IOException {
    // After a failure the caller closes the session, which rolls the transaction back.
    session.execute("BEGIN");
    session.execute("DELETE FROM " + identifier(table));
    session.execute(
        "INSERT INTO %1$s (%2$s) SELECT %2$s FROM %3$s"
            .formatted(identifier(table), COLUMN, identifier(source)));
    session.execute("COMMIT");
  }

  @Override
  public void drop(String table) throws IOException {
    session.execute("DROP TABLE IF EXISTS " + identifier(table));
  }

  @Override
  public void close() throws IOException {
    session.close();
  }
}
