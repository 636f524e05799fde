package dev.pinfold.cql.pins.load;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The checkpoint of a load, from which it resumes. Not thread-safe.
final class LoadState {

  /// The stages in their order. The names are stored.
  enum Stage {
    /// Sorts the input by partition and CID.
    READING,
    /// Writes the rows of `pins`, and derives their secondary data.
    PINS,
    /// Cuts the sorted list entries into slices.
    LISTS,
    /// Writes the secondary data.
    ROWS,
    /// Reads a sample of the rows back.
    VERIFYING
  }

  private static final String FILE = "state.properties";
  private static final String SORTER = "sorter.";
  private static final String STATEMENT = "statement.";

  /// See [LoadMark#number].
  final long number;

  /// See [LoadOptions#identity].
  final String identity;

  Stage stage = Stage.READING;

  /// Whether the [LoadMark] may say that this directory's share is writing.
  boolean announced;

  /// Where the input resumes.
  @Nullable String position;

  /// An upper bound on the ranks of the added pins.
  long rank;

  /// The number of records that the stage reads, or 0 if it is unknown.
  long total;

  /// The number of the stage's records whose rows are durable in the sink.
  long written;

  /// The number of distinct pins.
  long pins;

  /// The number of records with secondary rows.
  long groups;

  /// The durable length of each sorter's file.
  final Map<String, Long> sorters = new TreeMap<>();

  /// See [RowCodec#statements].
  List<String> statements = List.of();

  LoadState(long number, String identity) {
    this.number = number;
    this.identity = identity;
  }

  /// Returns the saved state, or null if there is none.
  static @Nullable LoadState read(Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    if (!Files.exists(file)) {
      return null;
    }
    Properties saved = new Properties();
    try (InputStream in = Files.newInputStream(file)) {
      saved.load(in);
      return of(saved);
    } catch (IllegalArgumentException e) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CORRUPT,
              ErrorCodes.STORAGE_CORRUPT,
              file + " is damaged: delete " + directory + " and restart the load"),
          e);
    }
  }

  private static LoadState of(Properties saved) {
    LoadState state = new LoadState(number(saved, "number"), saved.getProperty("identity", ""));
    state.stage = Stage.valueOf(saved.getProperty("stage", ""));
    state.position = saved.getProperty("position");
    state.announced = Boolean.parseBoolean(saved.getProperty("announced", "true"));
    state.rank = number(saved, "rank");
    state.total = number(saved, "total");
    state.written = number(saved, "written");
    state.pins = number(saved, "pins");
    state.groups = number(saved, "groups");
    for (String name : saved.stringPropertyNames()) {
      if (name.startsWith(SORTER)) {
        state.sorters.put(name.substring(SORTER.length()), number(saved, name));
      }
    }
    List<String> statements = new ArrayList<>();
    while (saved.containsKey(STATEMENT + statements.size())) {
      statements.add(saved.getProperty(STATEMENT + statements.size()));
    }
    state.statements = statements;
    return state;
  }

  private static long number(Properties saved, String name) {
    return Long.parseLong(saved.getProperty(name, ""));
  }

  /// Saves the state atomically and durably.
  void save(Path directory) throws IOException {
    Properties saved = new Properties();
    saved.setProperty("identity", identity);
    saved.setProperty("stage", stage.name());
    saved.setProperty("announced", Boolean.toString(announced));
    if (position != null) {
      saved.setProperty("position", position);
    }
    Map.of(
            "number", number, "rank", rank, "total", total, "written", written, "pins", pins,
            "groups", groups)
        .forEach((name, value) -> saved.setProperty(name, value.toString()));
    sorters.forEach((name, length) -> saved.setProperty(SORTER + name, length.toString()));
    for (int i = 0; i < statements.size(); i++) {
      saved.setProperty(STATEMENT + i, statements.get(i));
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    saved.store(out, null);
    Disk.replace(directory.resolve(FILE), out.toByteArray());
  }
}
