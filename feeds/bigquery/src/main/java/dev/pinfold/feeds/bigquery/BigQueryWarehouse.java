package dev.pinfold.feeds.bigquery;

import com.google.api.services.bigquery.Bigquery;
import com.google.api.services.bigquery.model.Clustering;
import com.google.api.services.bigquery.model.Dataset;
import com.google.api.services.bigquery.model.DatasetReference;
import com.google.api.services.bigquery.model.JobConfiguration;
import com.google.api.services.bigquery.model.JobConfigurationLoad;
import com.google.api.services.bigquery.model.Table;
import com.google.api.services.bigquery.model.TableFieldSchema;
import com.google.api.services.bigquery.model.TableReference;
import com.google.api.services.bigquery.model.TableSchema;
import com.google.api.services.bigquery.model.ViewDefinition;
import dev.pinfold.feeds.Column;
import dev.pinfold.feeds.PinRow;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.analytics.Warehouse;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A BigQuery dataset. Tables have typed columns and are clustered by key. Rows arrive in load
/// jobs, which BigQuery does not bill.
final class BigQueryWarehouse implements Warehouse {
  /// The columns that follow those of a row. They also identify the tables that a feed has created.
  private static final List<TableFieldSchema> VERSION_FIELDS =
      List.of(
          field("stamp", "INT64"),
          field("digest", "INT64"),
          field("removed", "BOOL"),
          field("progress", "STRING"));

  private final Bigquery client;
  private final BigQueryJobs jobs;
  private final String project;
  private final String dataset;
  private final @Nullable String location;
  private final Row.Kind kind;

  /// @param location where the dataset is created if it does not exist; null for the default
  BigQueryWarehouse(
      Bigquery client, DatasetReference dataset, @Nullable String location, Row.Kind kind) {
    this.client = client;
    this.project = dataset.getProjectId();
    this.dataset = dataset.getDatasetId();
    this.jobs = new BigQueryJobs(client, project, this.dataset);
    this.location = location;
    this.kind = kind;
  }

  /// Returns the resource, or null if it does not exist.
  private static <T> @Nullable T find(BigQueryJobs.RequestFactory<T> request) throws IOException {
    try {
      return BigQueryJobs.send(request);
    } catch (BigQueryJobs.Rejection e) {
      if (e.status == HttpURLConnection.HTTP_NOT_FOUND) {
        return null;
      }
      throw e;
    }
  }

  private TableReference reference(String table) {
    return new TableReference().setProjectId(project).setDatasetId(dataset).setTableId(table);
  }

  @Override
  public String identifier(String name) {
    return "`" + project + "." + dataset + "." + name + "`";
  }

  @Override
  public Origin origin(String table) throws IOException {
    Table found = find(() -> client.tables().get(project, dataset, table));
    if (found == null) {
      return Origin.ABSENT;
    }
    TableSchema schema = found.getSchema();
    boolean isOwn =
        schema != null
            && schema.getFields() != null
            && names(schema.getFields()).containsAll(names(VERSION_FIELDS));
    return isOwn ? Origin.FEED : Origin.FOREIGN;
  }

  private static List<String> names(List<TableFieldSchema> fields) {
    return fields.stream().map(TableFieldSchema::getName).toList();
  }

  @Override
  public void createTable(String table) throws IOException {
    if (find(() -> client.datasets().get(project, dataset)) == null) {
      DatasetReference name = new DatasetReference().setProjectId(project).setDatasetId(dataset);
      Dataset created = new Dataset().setDatasetReference(name).setLocation(location);
      BigQueryJobs.send(() -> client.datasets().insert(project, created));
    }
    List<TableFieldSchema> fields = new ArrayList<>(rowFields());
    fields.addAll(VERSION_FIELDS);
    create(
        table,
        new Table()
            .setSchema(new TableSchema().setFields(fields))
            .setClustering(new Clustering().setFields(List.of(kind.key()))));
  }

  @Override
  public void createView(String view, String query) throws IOException {
    create(view, new Table().setView(new ViewDefinition().setQuery(query).setUseLegacySql(false)));
  }

  private void create(String name, Table definition) throws IOException {
    if (origin(name) == Origin.ABSENT) {
      BigQueryJobs.send(
          () ->
              client
                  .tables()
                  .insert(project, dataset, definition.setTableReference(reference(name))));
    }
  }

  private List<TableFieldSchema> rowFields() {
    return kind == Row.Kind.PINS
        ? fields(PinRow.COLUMNS)
        : List.of(field("id", "STRING"), field("document", "STRING"));
  }

  private static List<TableFieldSchema> fields(List<? extends Column<?>> columns) {
    return columns.stream().map(BigQueryWarehouse::field).toList();
  }

  private static TableFieldSchema field(Column<?> column) {
    String name = column.name();
    return switch (column.type()) {
      case TEXT, ENUM, UUID -> field(name, "STRING");
      case INT, LONG -> field(name, "INT64");
      case TIME, NULLABLE_TIME -> field(name, "TIMESTAMP");
      case TEXT_ARRAY -> field(name, "STRING").setMode("REPEATED");
      case ROWS -> field(name, "RECORD").setMode("REPEATED").setFields(fields(column.fields()));
    };
  }

  private static TableFieldSchema field(String name, String type) {
    return new TableFieldSchema().setName(name).setType(type).setMode("NULLABLE");
  }

  @Override
  public String currentRows(String table) {
    return current(table, String.join(", ", names(rowFields())));
  }

  private String current(String table, String columns) {
    return """
        SELECT %s FROM (
          SELECT *, ROW_NUMBER() OVER (PARTITION BY %s ORDER BY stamp DESC) AS age FROM %s
        ) AS versions WHERE age = 1 AND NOT removed"""
        .formatted(columns, kind.key(), identifier(table));
  }

  @Override
  public String elements(String view, List<String> pinColumns, String array) {
    Stream<String> fields =
        PinRow.COLUMNS.stream()
            .filter(column -> column.name().equals(array))
            .flatMap(column -> column.fields().stream())
            .map(field -> "e." + field.name());
    return "SELECT %s FROM %s AS p CROSS JOIN UNNEST(p.%s) AS e"
        .formatted(
            Stream.concat(pinColumns.stream().map(column -> "p." + column), fields)
                .collect(Collectors.joining(", ")),
            identifier(view),
            array);
  }

  @Override
  public void load(String table, Path file, long lines) throws IOException {
    jobs.upload(
        new JobConfiguration()
            .setLoad(
                new JobConfigurationLoad()
                    .setDestinationTable(reference(table))
                    .setSourceFormat("NEWLINE_DELIMITED_JSON")
                    .setCreateDisposition("CREATE_NEVER")
                    .setWriteDisposition("WRITE_APPEND")
                    .setMaxBadRecords(0)),
        file);
  }

  @Override
  public @Nullable String progress(String table) throws IOException {
    List<String> found = new ArrayList<>();
    jobs.select(
        "SELECT progress FROM %s WHERE %s = '' AND progress IS NOT NULL ORDER BY stamp DESC LIMIT 1"
            .formatted(identifier(table), kind.key()),
        found::addAll);
    return found.isEmpty() ? null : found.getFirst();
  }

  @Override
  public void digests(String table, DigestConsumer consumer) throws IOException {
    jobs.select(
        current(table, kind.key() + ", stamp, digest"),
        cells ->
            consumer.accept(
                cells.get(0), Long.parseLong(cells.get(1)), Long.parseLong(cells.get(2))));
  }

  @Override
  public void compact(String table) throws IOException {
    jobs.execute(
        """
        DELETE FROM %1$s AS earlier WHERE EXISTS (
          SELECT 1 FROM %1$s AS later WHERE later.%2$s = earlier.%2$s AND later.stamp > earlier.stamp)"""
            .formatted(identifier(table), kind.key()));
  }

  /// Uses DML, because a copy job would remove the table's row access policies.
  @Override
  public void replace(String table, String source) throws IOException {
    List<String> columns = new ArrayList<>(names(rowFields()));
    columns.addAll(names(VERSION_FIELDS));
    jobs.execute(
        """
        BEGIN TRANSACTION;
        DELETE FROM %1$s WHERE TRUE;
        INSERT INTO %1$s (%3$s) SELECT %3$s FROM %2$s;
        COMMIT TRANSACTION;"""
            .formatted(identifier(table), identifier(source), String.join(", ", columns)));
  }

  @Override
  public void drop(String table) throws IOException {
    BigQueryJobs.send(() -> client.tables().delete(project, dataset, table));
  }

  @Override
  public void close() {}
}
