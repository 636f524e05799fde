package dev.pinfold.feeds.analytics;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Disk;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/// Runs a report query over the Parquet files of a pin feed. A query is one `SELECT` over the views
/// in `views.sql`. It cannot access other files or the network.
///
/// Used by one thread.
public final class Report implements Closeable {
  /// The questions that come with it, each a file of SQL.
  public static final List<String> QUESTIONS =
      List.of("usage", "daily", "growth", "failures", "shared", "single-copy", "peer-loss");

  private final Path scratch;
  private final Duck duck;

  /// Reads the list of files, and fetches those of an object store.
  ///
  /// @param from the first day that is asked about
  /// @param to the last
  /// @throws ProblemException `no_parquet_files`
  public static Report over(ParquetFiles files, LocalDate from, LocalDate to) throws IOException {
    List<String> names = files.names();
    if (names.isEmpty()) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.NOT_FOUND,
                  "no_parquet_files",
                  "the feed has not written any Parquet files yet; a running server writes one every ten minutes, or immediately with: pinfold feed check NAME")
              .with("place", files.target().location())
              .with("folder", files.folder()));
    }
    Report report = new Report();
    try {
      report.define(files, names, from, to);
      return report;
    } catch (IOException | RuntimeException e) {
      report.close();
      throw e;
    }
  }

  private Report() throws IOException {
    this.scratch = Files.createTempDirectory("pinfold-report");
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
    Path folder = Objects.requireNonNull(local.getFirst().getParent());
    duck.run(
        "SET allowed_directories = ["
            + String.join(",", Duck.literal(scratch), Duck.literal(folder), Duck.file(folder))
            + "]");
    duck.run("SET enable_external_access = false; SET lock_configuration = true");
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
              "invalid_sql",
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
