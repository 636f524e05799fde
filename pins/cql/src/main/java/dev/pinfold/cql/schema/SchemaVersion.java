package dev.pinfold.cql.schema;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A version of the schema: the idempotent statements that lead to it from the previous one.
///
/// @param statements CQL statements that both Cassandra and ScyllaDB support
record SchemaVersion(int number, List<String> statements) {

  /// A table whose deleted rows go early, and need no repair for that.
  private static final Pattern EARLY =
      Pattern.compile("(?s)CREATE TABLE IF NOT EXISTS (\\w+) .*(gc_grace_seconds = 10800)");

  /// How long the deleted rows of such a table are kept, at least.
  static final int GRACE_SECONDS = 10_800;

  /// The version that this program requires. See also [UpgradeMark].
  static final int CURRENT = 2;

  SchemaVersion {
    statements = List.copyOf(statements);
  }

  /// All versions, from the first to the current.
  static List<SchemaVersion> all() {
    List<SchemaVersion> all = new ArrayList<>();
    for (int number = 1; number <= CURRENT; number++) {
      all.add(new SchemaVersion(number, statements(text(number))));
    }
    return all;
  }

  /// Returns the statements for an engine. By default, ScyllaDB keeps tombstones in tablet tables
  /// until a repair, which would fill the queues with them.
  List<String> statements(Engine engine) {
    return engine.product() == Engine.Product.CASSANDRA
        ? statements
        : statements.stream()
            .map(
                statement ->
                    EARLY.matcher(statement).matches()
                        ? statement + " AND tombstone_gc = {'mode': 'timeout'}"
                        : statement)
            .toList();
  }

  /// The tables of secondary data, whose deleted rows go early.
  static List<String> early() {
    return all().stream()
        .flatMap(version -> version.statements().stream())
        .map(EARLY::matcher)
        .filter(Matcher::matches)
        .map(matcher -> matcher.group(1))
        .toList();
  }

  /// Splits a script. Statements end with a semicolon at the end of a line; comment lines begin
  /// with two dashes.
  private static List<String> statements(String text) {
    List<String> statements = new ArrayList<>();
    StringBuilder statement = new StringBuilder();
    for (String line : text.lines().toList()) {
      if (line.startsWith("--") || line.isBlank()) {
        continue;
      }
      statement.append(statement.isEmpty() ? "" : "\n").append(line);
      if (line.endsWith(";")) {
        statements.add(statement.substring(0, statement.length() - 1));
        statement.setLength(0);
      }
    }
    if (!statement.isEmpty()) {
      throw new IllegalStateException("Unterminated CQL statement: " + statement);
    }
    return statements;
  }

  private static String text(int number) {
    try (InputStream in =
        Objects.requireNonNull(SchemaVersion.class.getResourceAsStream(number + ".cql"))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
