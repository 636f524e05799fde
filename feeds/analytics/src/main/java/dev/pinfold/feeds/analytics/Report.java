package dev.pinfold.feeds.analytics;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.TemporaryFiles;
import dev.pinfold.feeds.PinRow;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Runs a report query over the Parquet files of a pin feed. A query is one `SELECT` over the views
/// in `views.sql`. It cannot access other files or the network.
///
/// Used by one thread.
public final class Report implements Closeable {
  /// The questions that come with it, each a file of SQL.
  public static final List<String> QUESTIONS =
      List.of(
          "usage", "hours", "daily", "growth", "failures", "shared", "single-copy", "peer-loss");

  private final Path scratch;
  private final Duck duck;
  private final @Nullable Instant reached;
  private final @Nullable String lacking;

  /// Reads the list of files, and fetches those of an object store.
  ///
  /// @param from the first day that is asked about
  /// @param to the last
  /// @throws ProblemException `no_parquet_files`
  public static Report over(ParquetFiles files, LocalDate from, LocalDate to) throws IOException {
    ParquetHistory history = new ParquetHistory(files);
    ParquetHistory.Selection selection = history.select(YearMonth.from(from));
    List<String> names = selection.names();
    if (names.isEmpty()) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.NOT_FOUND,
                  ErrorCodes.NO_PARQUET_FILES,
                  "the feed has not written any Parquet files yet; a running server writes one every ten minutes, or immediately with: pinfold feed check NAME")
              .with("place", files.target().location())
              .with("folder", files.folder()));
    }
    Report report = new Report(history.reached(), selection.lacking());
    try {
      report.define(files, names, from, to);
      return report;
    } catch (IOException | RuntimeException e) {
      report.close();
      throw e;
    }
  }

  /// Creates a report whose result is the given rows, to convert them to [#parquet()].
  ///
  /// @param types the DuckDB type of each column, in the order of the columns
  /// @param rows JSON objects with a field for each column
  public static Report of(Map<String, String> types, List<String> rows) throws IOException {
    Report report = new Report(null, null);
    try {
      String columns =
          types.entrySet().stream()
              .map(column -> Duck.literal(column.getKey()) + ": " + Duck.literal(column.getValue()))
              .collect(Collectors.joining(", ", "{", "}"));
      Path file = Files.write(report.scratch.resolve("rows.ndjson"), rows);
      report.duck.run(
          "CREATE TABLE answer AS FROM read_ndjson("
              + Duck.file(file)
              + ", hive_partitioning = false, columns = "
              + columns
              + ")");
      return report;
    } catch (IOException | RuntimeException e) {
      report.close();
      throw e;
    }
  }

  /// Returns the time before which the files contain all changes, or null if they do not state it.
  public @Nullable Instant reached() {
    return reached;
  }

  /// Returns the latest month whose deleted files this report needs, or null if it has all it
  /// needs.
  public @Nullable String lacking() {
    return lacking;
  }

  private Report(@Nullable Instant reached, @Nullable String lacking) throws IOException {
    this.reached = reached;
    this.lacking = lacking;
    this.scratch = TemporaryFiles.createDirectory("report");
    this.duck = new Duck(scratch, Runtime.getRuntime().availableProcessors());
  }

  private void define(ParquetFiles files, List<String> names, LocalDate from, LocalDate to)
      throws IOException {
    List<Path> local = new ArrayList<>();
    for (String name : names) {
      local.add(files.local(name, scratch));
    }
    duck.run("CREATE VIEW changes AS FROM " + Duck.rowsOf(local));
    duck.run(
        "CREATE TABLE days AS SELECT unnest(generate_series(DATE '"
            + from
            + "', DATE '"
            + to
            + "', INTERVAL 1 DAY))::DATE AS day");
    duck.run(sql("views"));
    Set<String> allowed = new LinkedHashSet<>(List.of(Duck.literal(scratch)));
    for (Path file : local) {
      Path folder = Objects.requireNonNull(file.getParent());
      allowed.addAll(List.of(Duck.literal(folder), Duck.file(folder)));
    }
    duck.run("SET allowed_directories = [" + String.join(",", allowed) + "]");
    duck.run("SET enable_external_access = false; SET lock_configuration = true");
  }

  /// Returns the number of requests that are [truncated][PinRow#TRUNCATED] in any of the files.
  public long truncatedRequests() throws IOException {
    List<String> count = new ArrayList<>();
    duck.each(
        count::add,
        "SELECT count(DISTINCT r.id) FROM (SELECT unnest(requests) AS r FROM changes WHERE len(requests) > 1) WHERE r.metadata[1].key = ?",
        PinRow.TRUNCATED);
    return Long.parseLong(count.getFirst());
  }

  /// The text of one of the [#QUESTIONS].
  public static String sql(String question) throws IOException {
    try (InputStream text = Report.class.getResourceAsStream(question + ".sql")) {
      return new String(Objects.requireNonNull(text, question).readAllBytes(), UTF_8);
    }
  }

  /// Finds the answer.
  ///
  /// @return the names of its columns
  /// @throws ProblemException `invalid_sql`
  public List<String> ask(String select) throws IOException {
    try {
      // query() takes one SELECT, and nothing that writes.
      duck.run("CREATE OR REPLACE TABLE answer AS FROM query(" + Duck.literal(select) + ")");
    } catch (IOException e) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.INVALID_SQL,
              "the SQL query failed: " + String.valueOf(e.getMessage()).split("\n\nLINE", 2)[0]),
          e);
    }
    List<String> columns = new ArrayList<>();
    duck.each(columns::add, "DESCRIBE answer");
    return columns;
  }

  /// Passes each result row to the consumer as a JSON object.
  public void rows(Consumer<String> each) throws IOException {
    duck.each(each, "SELECT to_json(pinfold_row)::VARCHAR FROM answer AS pinfold_row");
  }

  /// The answer as a Parquet file, which is deleted with the report.
  public Path parquet() throws IOException {
    Path file = scratch.resolve("answer");
    duck.run("COPY answer TO " + Duck.literal(file) + " (FORMAT parquet)");
    return file;
  }

  @Override
  public void close() throws IOException {
    duck.close();
    Disk.deleteTree(scratch);
  }
}
