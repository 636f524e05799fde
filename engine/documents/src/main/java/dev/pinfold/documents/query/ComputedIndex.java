package dev.pinfold.documents.query;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.value.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The definition of an index whose entries a [ComputedKeys] function derives from each document.
/// The engine maintains the index and enforces its rule on every write. Queries do not use it; read
/// it with an index scan.
///
/// The definition is stored as the index's only path: `$computed`, followed by the components.
///
/// @param function the name of the function
/// @param fields the number of values in an entry
/// @param specification the function's parameter
/// @param sources the top-level fields that the function reads
public record ComputedIndex(
    String function, int fields, String specification, List<String> sources) {
  /// The source of a function that reads the whole document.
  public static final String ALL_FIELDS = "$**";

  private static final Path.Name MARK = new Path.Name("$computed");
  private static final int FIRST_SOURCE = 4;
  private static final int SOURCES_MAX = 100;
  private static final int PATH_CHARS_MAX = 20_000;

  /// The path of an index that sorts documents by id; the collection itself is sorted by hash. The
  /// engine computes it, from format 6 on.
  public static final Path DOCUMENT_IDS = new ComputedIndex("id", 1, "-", List.of("_id")).toPath();

  private static final class Functions {
    static final List<ComputedKeys> ALL =
        ServiceLoader.load(ComputedKeys.class, ComputedKeys.class.getClassLoader()).stream()
            .map(ServiceLoader.Provider::get)
            .toList();
  }

  public ComputedIndex {
    sources = List.copyOf(sources);
  }

  /// Returns the path with which to create the index.
  ///
  /// @throws ProblemException `invalid_index` if the definition is too large
  public Path toPath() {
    Path path =
        Path.of(
            Stream.concat(
                    Stream.of(MARK.name(), function, String.valueOf(fields), specification),
                    sources.stream())
                .toArray(String[]::new));
    if (sources.isEmpty()
        || sources.size() > SOURCES_MAX
        || path.toString().length() > PATH_CHARS_MAX) {
      throw invalid(
          "an index definition must read 1 to "
              + SOURCES_MAX
              + " fields and have at most "
              + PATH_CHARS_MAX
              + " characters");
    }
    return path;
  }

  /// Returns the definition of an index, or null if the index is not computed.
  public static @Nullable ComputedIndex of(IndexDefinition index) {
    List<Path.Segment> segments = index.paths().getFirst().segments();
    if (segments.size() <= FIRST_SOURCE || !segments.getFirst().equals(MARK)) {
      return null;
    }
    List<String> names = new ArrayList<>(segments.size());
    for (Path.Segment segment : segments) {
      if (segment instanceof Path.Name(String name)) {
        names.add(name);
      }
    }
    int fields = names.size() == segments.size() ? fieldCount(names.get(2)) : 0;
    return fields == 0
        ? null
        : new ComputedIndex(
            names.get(1), fields, names.get(3), names.subList(FIRST_SOURCE, names.size()));
  }

  private static int fieldCount(String text) {
    return !text.isEmpty() && text.length() <= 2 && text.chars().allMatch(c -> c >= '0' && c <= '9')
        ? Integer.parseInt(text)
        : 0;
  }

  /// Returns the function.
  ///
  /// @throws ProblemException `invalid_index` if it is not on the class path
  public ComputedKeys keys() {
    for (ComputedKeys each : Functions.ALL) {
      if (each.name().equals(function)) {
        return each;
      }
    }
    throw invalid(
        "cannot update an index that the function "
            + function
            + " computes: add the library that created the index to the class path, or drop the index");
  }

  private static ProblemException invalid(String message) {
    return new ProblemException(
        Problem.of(Problem.Kind.INVALID, ErrorCodes.INVALID_INDEX, message));
  }
}
