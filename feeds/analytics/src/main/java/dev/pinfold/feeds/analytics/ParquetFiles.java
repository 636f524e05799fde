package dev.pinfold.feeds.analytics;

import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.backup.targets.Target;
import dev.pinfold.feeds.Column;
import dev.pinfold.feeds.PinRow;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.RowJson;
import dev.pinfold.feeds.carrier.Feed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The immutable files of a Parquet feed, named `FOLDER/DAY-STAMP.parquet`.
public record ParquetFiles(Target target, String folder) {
  private static final Pattern NAME = Pattern.compile("[^/]+/\\d{4}-\\d\\d-\\d\\d-\\d+\\.parquet");

  /// The columns of the files with their types, for DuckDB. They are a format:
  /// docs/reference/feed-formats.md.
  static String columns(Row.Kind kind) {
    return "{"
        + (kind == Row.Kind.DOCUMENTS
            ? "id: 'VARCHAR', document: 'VARCHAR'"
            : Column.join(PinRow.COLUMNS, each -> each.name() + ": '" + type(each) + "'"))
        + ", changed: 'TIMESTAMPTZ', removed: 'BOOLEAN', stamp: 'BIGINT', digest: 'BIGINT'}";
  }

  private static String type(Column<?> column) {
    return switch (column.type()) {
      case TEXT, ENUM, UUID -> "VARCHAR";
      case INT -> "INTEGER";
      case LONG -> "BIGINT";
      case TIME, NULLABLE_TIME -> "TIMESTAMPTZ";
      case TEXT_ARRAY -> "VARCHAR[]";
      case ROWS -> "STRUCT(" + Column.join(column.fields(), f -> f.name() + " " + type(f)) + ")[]";
    };
  }

  String name(LocalDate day, long stamp) {
    return folder + "/" + day + "-" + stamp + ".parquet";
  }

  List<String> names() throws IOException {
    return target.list(folder).keySet().stream().filter(NAME.asMatchPredicate()).toList();
  }

  /// @param files how many there were: with fewer, the progress does not hold
  record Saved(String progress, int files) {}

  private String progressName() {
    return "_feeds/" + folder + ".json";
  }

  void save(String progress, int files) throws IOException {
    target.put(progressName(), RowJson.write(new Saved(progress, files)));
  }

  @Nullable String progress() throws IOException {
    byte[] json = target.get(progressName());
    Saved saved = json == null ? null : RowJson.read(json, Saved.class);
    return saved == null || names().size() < saved.files() ? null : saved.progress();
  }

  /// Returns whether files have disappeared since the progress was saved.
  boolean haveLostSome() throws IOException {
    return progress() == null && target.get(progressName()) != null;
  }

  /// Whether their feed has copied all rows, and none of its files is missing.
  public boolean areWhole() throws IOException {
    String progress = progress();
    return progress != null && Feed.isWhole(progress);
  }

  /// A file on this machine: where it lies, or a copy in a directory.
  Path local(String name, Path scratch) throws IOException {
    if (target instanceof DirectoryTarget) {
      return Path.of(target.location(), name);
    }
    byte[] bytes = target.get(name);
    if (bytes == null) {
      throw new NoSuchFileException(target.location() + name);
    }
    return Files.write(scratch.resolve(name.substring(name.lastIndexOf('/') + 1)), bytes);
  }
}
