package dev.pinfold.http.published;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.AsText;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Stores the definitions of the published pinsets. Thread-safe.
public record Publications(Registry registry) {
  private static final int COUNT_MAX = 100;
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

  private record Stored(@AsText @Nullable Integer owner, @Nullable String tag) {}

  private static final RecordTable<Stored> TABLE =
      RecordTable.of(RecordKind.PUBLICATIONS, Stored.class);

  /// Returns all publications, sorted by name.
  public List<Publication> all() {
    List<Publication> all = new ArrayList<>();
    TABLE.forEach(
        registry, (name, stored) -> all.add(new Publication(name, stored.owner(), stored.tag())));
    return all;
  }

  /// Creates or replaces a publication.
  ///
  /// @throws ProblemException `invalid_publication`, `too_many_publications`
  public void put(Publication publication) {
    String name = publication.name();
    if (!NAME.matcher(name).matches()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.INVALID_PUBLICATION,
              "a pinset's name must consist of 1 to 64 letters, digits, '.', '_' or '-', and begin"
                  + " with a letter or digit"));
    }
    if (TABLE.get(registry, name) == null
        && TABLE.list(registry, "", COUNT_MAX).size() == COUNT_MAX) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.LIMIT,
                  ErrorCodes.TOO_MANY_PUBLICATIONS,
                  "the maximum number of pinsets are published; remove one first")
              .with("allowed", COUNT_MAX));
    }
    TABLE.put(registry, name, new Stored(publication.owner(), publication.tag()));
  }

  /// Removes a publication.
  ///
  /// @throws ProblemException `not_published`
  public void remove(String name) {
    if (!NAME.matcher(name).matches() || !TABLE.remove(registry, name)) {
      throw notPublished();
    }
  }

  static ProblemException notPublished() {
    return new ProblemException(
        Problem.of(
            Problem.Kind.NOT_FOUND,
            ErrorCodes.NOT_PUBLISHED,
            "no pinset is published under this name"));
  }
}
