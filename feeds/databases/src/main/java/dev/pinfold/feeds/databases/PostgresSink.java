package dev.pinfold.feeds.databases;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Pace;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Sink;
import java.io.IOException;
import java.io.InputStream;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/// Stores rows in the tables of a PostgreSQL schema. A rebuild fills staging tables in the same
/// schema and then replaces the live rows in one transaction, which preserves user-added grants,
/// indexes and views. The staging tables are unlogged, so publications do not include them. A crash
/// of PostgreSQL empties them together with their progress, which restarts the rebuild.
///
/// @param schema a name consisting of lower-case letters, digits and `_`
/// @param layout the table of documents; [DocumentTable#PLAIN] for pins
public record PostgresSink(Remote remote, String schema, Row.Kind kind, DocumentTable layout)
    implements Sink.Rebuildable {
  private static final Pace PACE =
      new Pace(100, 5_000, Duration.ofMillis(200), Duration.ofSeconds(10));

  private static final String STAGING = "pinfold_next_";
  private static final String STAGING_COMMENT = "A temporary table of a Pinfold feed rebuild.";
  private static final String DEPENDENT_OBJECTS = "2BP01";

  /// Finds the `events` table of an earlier version, if a publication prevents deletions from it.
  private static final String LACKS_IDENTITY =
      """
      SELECT 1 FROM pg_class c WHERE oid = to_regclass('events') AND relreplident = 'd'
        AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary)
        AND EXISTS (SELECT FROM pg_publication_tables WHERE schemaname = ? AND tablename = 'events')
      """;

  /// Creates a sink for pins, or for documents without further columns.
  public PostgresSink(Remote remote, String schema, Row.Kind kind) {
    this(remote, schema, kind, DocumentTable.PLAIN);
  }

  @Override
  public Pace pace() {
    return PACE;
  }

  private PostgresLink connect(Duration limit) throws IOException {
    return new PostgresLink(remote, schema, limit);
  }

  @Override
  public Copy open() throws IOException {
    return open("");
  }

  @Override
  public Copy openNext() throws IOException {
    return open(STAGING);
  }

  private Copy open(String prefix) throws IOException {
    PostgresLink link = connect(Remote.CALLING);
    try {
      // Check first: the user may own the schema but lack the permission to create one.
      if (link.run("SELECT 1 FROM pg_namespace WHERE nspname = ?", schema).isEmpty()) {
        link.run("CREATE SCHEMA \"" + schema + "\"");
      }
      if (prefix.isEmpty()) {
        createLive(link);
        requireLayout(link);
      } else {
        createStaging(link);
      }
      link.commit();
      return new PostgresCopy(link, kind, layout, prefix);
    } catch (IOException e) {
      link.close();
      throw e;
    }
  }

  private void createLive(PostgresLink link) throws IOException {
    if (link.run("SELECT 1 WHERE to_regclass('pinfold_feed') IS NOT NULL").isEmpty()) {
      link.run(script(layout));
    } else if (kind == Row.Kind.PINS && !link.run(LACKS_IDENTITY, schema).isEmpty()) {
      link.run("ALTER TABLE events REPLICA IDENTITY FULL");
    }
  }

  private void requireLayout(PostgresLink link) throws IOException {
    if (kind == Row.Kind.DOCUMENTS
        && !(layout.hasPartitioning(link) && layout.missingColumns(link, "documents").isEmpty())) {
      throw new IOException(
          "the table "
              + schema
              + ".documents does not match the keys fields and partition-by-month; run `pinfold feed rebuild`");
    }
  }

  /// Creates the tables and indexes of the script under their staging names.
  private void createStaging(PostgresLink link) throws IOException {
    if (hasStaging(link)) {
      if (!layout.missingColumns(link, STAGING + "documents").isEmpty()) {
        deleteRows(link, STAGING);
        layout.addColumns(link, STAGING + "documents");
      }
      return;
    }
    for (String statement : script(layout.unpartitioned()).split(";\\s*\n", -1)) {
      if (statement.startsWith("CREATE TABLE") || statement.startsWith("CREATE INDEX")) {
        link.run(
            statement
                .replaceAll("(TABLE|ON|REFERENCES) (?=[a-z])", "$1 " + STAGING)
                .replace("CREATE TABLE", "CREATE UNLOGGED TABLE"));
      }
    }
    for (String table : tables()) {
      link.run("COMMENT ON TABLE " + STAGING + table + " IS '" + STAGING_COMMENT + "'");
    }
  }

  /// Returns whether all staging tables exist and were created by a feed.
  private boolean hasStaging(PostgresLink link) throws IOException {
    String sql =
        "SELECT 1 FROM unnest(?::text[]) t WHERE obj_description(to_regclass(t), 'pg_class') = ?";
    String[] names = tables().stream().map(STAGING::concat).toArray(String[]::new);
    return link.run(sql, names, STAGING_COMMENT).size() == names.length;
  }

  private String script(DocumentTable documents) throws IOException {
    return script("feed") + (kind == Row.Kind.PINS ? script("pins") : documents.script());
  }

  static String script(String name) throws IOException {
    try (InputStream text = PostgresSink.class.getResourceAsStream(name + ".sql")) {
      return PostgresCopy.withColumns(
          new String(Objects.requireNonNull(text).readAllBytes(), UTF_8));
    }
  }

  private List<String> tables() {
    return kind == Row.Kind.PINS
        ? List.of("pinfold_feed", "owners", "pins", "requests", "placements", "events")
        : List.of("pinfold_feed", "documents");
  }

  private void deleteRows(PostgresLink link, String prefix) throws IOException {
    for (String table : tables().reversed()) {
      link.run("DELETE FROM " + prefix + table);
    }
  }

  @Override
  public void promote() throws IOException {
    try (PostgresLink link = connect(Duration.ofHours(12))) {
      if (link.run("SELECT 1 FROM " + STAGING + "pinfold_feed WHERE progress IS NOT NULL")
          .isEmpty()) {
        throw new IOException("PostgreSQL has emptied the staging tables, so the rebuild restarts");
      }
      createLive(link);
      deleteRows(link, "");
      if (kind == Row.Kind.DOCUMENTS) {
        applyLayout(link);
      }
      for (String table : tables()) {
        String copy =
            table.equals("documents")
                ? "INSERT INTO %1$s (%3$s) SELECT %3$s FROM %2$s%1$s"
                : "INSERT INTO %1$s SELECT * FROM %2$s%1$s";
        link.run(copy.formatted(table, STAGING, layout.names()));
      }
      link.commit();
    }
  }

  /// Prepares the emptied live table for the staged documents. PostgreSQL cannot change the
  /// partitioning of a table, so that requires a new one.
  private void applyLayout(PostgresLink link) throws IOException {
    if (layout.hasPartitioning(link)) {
      layout.addColumns(link, "documents");
    } else {
      link.run("DROP TABLE documents; " + layout.script());
    }
    List<String> months = layout.months(link, STAGING + "documents");
    for (String month : DocumentTable.missingPartitions(link, months)) {
      DocumentTable.createPartition(link, month);
    }
  }

  /// Drops the staging tables, or only empties them if other objects depend on them.
  @Override
  public void dropNext() throws IOException {
    try (PostgresLink link = connect(Remote.CALLING)) {
      if (!hasStaging(link)) {
        return;
      }
      try {
        link.run("DROP TABLE " + STAGING + String.join(", " + STAGING, tables()));
      } catch (IOException e) {
        if (!(e.getCause() instanceof SQLException cause
            && DEPENDENT_OBJECTS.equals(cause.getSQLState()))) {
          throw e;
        }
        deleteRows(link, STAGING);
      }
      link.commit();
    }
  }

  @Override
  public void close() {}
}
