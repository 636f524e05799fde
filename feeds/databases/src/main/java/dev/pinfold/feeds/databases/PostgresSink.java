package dev.pinfold.feeds.databases;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Pace;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Sink;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/// Stores rows in the tables of a PostgreSQL schema. A rebuild fills a second schema and then
/// replaces the rows of the first in one transaction, which preserves user-added grants, indexes
/// and views.
///
/// @param schema a name consisting of lower-case letters, digits and `_`
public record PostgresSink(Remote remote, String schema, Row.Kind kind)
    implements Sink.Rebuildable {
  private static final Pace PACE =
      new Pace(100, 5_000, Duration.ofMillis(200), Duration.ofSeconds(10));

  @Override
  public Pace pace() {
    return PACE;
  }

  private String next() {
    return schema + "_next";
  }

  private PostgresLink connect(String name, Duration limit) throws IOException {
    return new PostgresLink(remote, name, limit);
  }

  @Override
  public Copy open() throws IOException {
    return open(schema);
  }

  private Copy open(String name) throws IOException {
    PostgresLink link = connect(name, Remote.CALLING);
    try {
      // Check first: the user may own the schema but lack the permission to create one.
      if (link.run("SELECT 1 FROM pg_namespace WHERE nspname = ?", name).isEmpty()) {
        link.run("CREATE SCHEMA \"" + name + "\"");
      }
      if (!isOurs(link)) {
        link.run(script("feed") + script(kind.name().toLowerCase(Locale.ROOT)));
      }
      link.commit();
      return new PostgresCopy(link, kind);
    } catch (IOException e) {
      link.close();
      throw e;
    }
  }

  private static boolean isOurs(PostgresLink link) throws IOException {
    return !link.run("SELECT 1 WHERE to_regclass('pinfold_feed') IS NOT NULL").isEmpty();
  }

  static String script(String name) throws IOException {
    try (InputStream text = PostgresSink.class.getResourceAsStream(name + ".sql")) {
      return PostgresCopy.withColumns(
          new String(Objects.requireNonNull(text).readAllBytes(), UTF_8));
    }
  }

  @Override
  public Copy openNext() throws IOException {
    return open(next());
  }

  private List<String> tables() {
    return kind == Row.Kind.PINS
        ? List.of("pinfold_feed", "owners", "pins", "requests", "placements", "events")
        : List.of("pinfold_feed", "documents");
  }

  @Override
  public void promote() throws IOException {
    try (PostgresLink link = connect(schema, Duration.ofHours(12))) {
      for (String table : tables().reversed()) {
        link.run("DELETE FROM " + table);
      }
      for (String table : tables()) {
        link.run("INSERT INTO " + table + " SELECT * FROM " + next() + "." + table);
      }
      link.commit();
    }
  }

  @Override
  public void dropNext() throws IOException {
    try (PostgresLink link = connect(next(), Remote.CALLING)) {
      if (isOurs(link)) {
        link.run("DROP TABLE " + String.join(", ", tables()) + " CASCADE");
        link.commit();
      }
    }
  }

  @Override
  public void close() {}
}
