package dev.pinfold.feeds.databases;

import dev.pinfold.feeds.Row;
import java.io.IOException;
import java.time.OffsetDateTime;
import java.time.YearMonth;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The configured layout of the PostgreSQL table `documents`. The layout of an existing table is
/// read from the catalog, and columns that are not configured are ignored.
///
/// @param columns the columns in addition to `id` and `document`
/// @param partitionKey the timestamp column whose month in UTC selects the partition, or null
public record DocumentTable(List<DocumentField> columns, @Nullable DocumentField partitionKey) {
  /// The table without further columns or partitions.
  public static final DocumentTable PLAIN = new DocumentTable(List.of(), null);

  /// These years limit the number of partitions that documents can create.
  private static final int YEAR_MIN = 1970;

  private static final int YEAR_MAX = 2099;

  private static final String TIME_PARTITION_KEY =
      """
      SELECT attname FROM pg_partitioned_table JOIN pg_attribute ON attrelid = partrelid AND attnum = partattrs[0]
      WHERE partrelid = to_regclass('documents') AND atttypid = 'timestamptz'::regtype
      """;

  private static final String COLUMNS =
      "SELECT attname || ' ' || atttypid::regtype FROM pg_attribute WHERE attrelid = to_regclass(?) AND NOT attisdropped";

  private static String type(DocumentField column) {
    return switch (column.type()) {
      case TEXT -> "text";
      case INTEGER -> "bigint";
      case FLOAT -> "double precision";
      case BOOLEAN -> "boolean";
      case TIMESTAMP -> "timestamp with time zone";
    };
  }

  private static String quoted(DocumentField column) {
    return '"' + column.name() + '"';
  }

  private String each(Function<DocumentField, String> format) {
    return columns.stream().map(format).map(", "::concat).collect(Collectors.joining());
  }

  /// Returns the names of all columns, for a statement.
  String names() {
    return "id, document" + each(DocumentTable::quoted);
  }

  /// Returns the select list that unpacks all columns from the JSON row `g`.
  String unpacked() {
    return "g ->> 'id' AS id, g -> 'document' AS document"
        + each(c -> "(g -> 'fields' ->> '%s')::%s AS %s".formatted(c.name(), type(c), quoted(c)));
  }

  /// Returns the statements that create the table.
  String script() {
    String definitions =
        "id text COLLATE \"C\", document jsonb NOT NULL" + each(c -> quoted(c) + " " + type(c));
    String key =
        partitionKey == null
            ? "PRIMARY KEY (id))"
            : "PRIMARY KEY (id, %1$s)) PARTITION BY RANGE (%1$s)".formatted(quoted(partitionKey));
    return """
    CREATE TABLE documents (%s, %s;
    COMMENT ON TABLE documents IS 'The documents of a collection.';
    """
        .formatted(definitions, key);
  }

  /// Returns the layout of the staging table, which is unlogged and so cannot be partitioned.
  DocumentTable unpartitioned() {
    return new DocumentTable(columns, null);
  }

  MappedRows map(List<Row> rows) {
    return MappedRows.of(rows, columns, this::validate);
  }

  private void validate(Map<String, Object> values) throws DocumentField.UnmappableException {
    if (partitionKey != null
        && !(values.get(partitionKey.name()) instanceof OffsetDateTime time
            && time.getYear() >= YEAR_MIN
            && time.getYear() <= YEAR_MAX)) {
      throw partitionKey.invalid(
          "is the partition key, and must be a time in the years " + YEAR_MIN + " to " + YEAR_MAX);
    }
  }

  /// Returns whether the live table is partitioned as configured.
  boolean hasPartitioning(PostgresLink link) throws IOException {
    return link.run(TIME_PARTITION_KEY)
        .equals(Stream.ofNullable(partitionKey).map(DocumentField::name).toList());
  }

  /// Returns the configured columns that a table lacks, or has with another type.
  List<DocumentField> missingColumns(PostgresLink link, String table) throws IOException {
    List<String> found = link.run(COLUMNS, table);
    return columns.stream().filter(c -> !found.contains(c.name() + " " + type(c))).toList();
  }

  /// Gives an empty table its missing columns.
  void addColumns(PostgresLink link, String table) throws IOException {
    for (DocumentField column : missingColumns(link, table)) {
      link.run(
          "ALTER TABLE %1$s DROP COLUMN IF EXISTS %2$s, ADD COLUMN %2$s %3$s"
              .formatted(table, quoted(column), type(column)));
    }
  }

  /// Returns the months of some rows, as `YYYY_MM`; none if the table is not partitioned.
  List<String> months(MappedRows rows) {
    DocumentField key = partitionKey;
    return key == null
        ? List.of()
        : rows.accepted().stream()
            .map(row -> (OffsetDateTime) Objects.requireNonNull(row.values().get(key.name())))
            .map(time -> YearMonth.from(time).toString().replace('-', '_'))
            .distinct()
            .toList();
  }

  /// Returns the months of a table's rows, as `YYYY_MM`; none if no partitions are configured.
  List<String> months(PostgresLink link, String table) throws IOException {
    return partitionKey == null
        ? List.of()
        : link.run(
            "SELECT DISTINCT to_char(%1$s AT TIME ZONE 'UTC', 'YYYY_MM') FROM %2$s WHERE %1$s IS NOT NULL"
                .formatted(quoted(partitionKey), table));
  }

  /// Returns the given months that have no partition yet.
  static List<String> missingPartitions(PostgresLink link, Collection<String> months)
      throws IOException {
    return months.isEmpty()
        ? List.of()
        : link.run(
            "SELECT m FROM unnest(?::text[]) m WHERE to_regclass('documents_' || m) IS NULL",
            (Object) months.toArray(String[]::new));
  }

  /// Creates the partition of a month. Unlike `PARTITION OF`, attaching does not wait for queries.
  static void createPartition(PostgresLink link, String month) throws IOException {
    YearMonth first = YearMonth.parse(month.replace('_', '-'));
    link.run(
        """
        CREATE TABLE documents_%1$s (LIKE documents INCLUDING DEFAULTS INCLUDING CONSTRAINTS INCLUDING GENERATED);
        ALTER TABLE documents ATTACH PARTITION documents_%1$s FOR VALUES FROM ('%2$s-01 00:00+00') TO ('%3$s-01 00:00+00')
        """
            .formatted(month, first, first.plusMonths(1)));
  }
}
