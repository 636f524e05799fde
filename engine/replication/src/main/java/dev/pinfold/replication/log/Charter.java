package dev.pinfold.replication.log;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What the members have agreed on beside the database.
///
/// @param members the addresses of those who may vote once they have joined, by name
/// @param format the latest that may be written
/// @param compared when a comparison last began, in milliseconds since 1970: the entry that changes
///     this is the moment that is compared
public record Charter(SortedMap<String, String> members, int format, long compared) {

  /// The same with a member at an address, or without it if that is null.
  public Charter with(String name, @Nullable String address) {
    SortedMap<String, String> changed = new TreeMap<>(members);
    changed.compute(name, (_, _) -> address);
    return new Charter(changed, format, compared);
  }

  /// Refuses a program that knows only earlier formats.
  ///
  /// @throws ProblemException `format_newer`
  public void verifyReadable(int known) {
    if (format > known) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              "format_newer",
              "the cluster writes format "
                  + format
                  + ", this program knows formats up to "
                  + known
                  + ": use a newer Pinfold"));
    }
  }
}
