package dev.pinfold.replication.log;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The cluster configuration, which is replicated through the Raft log.
///
/// @param members the addresses, by name, of the members that may vote once they have joined
/// @param format the newest database format that may be written
/// @param compared when the last comparison started, in milliseconds since 1970. Members compare
///     their databases as of the log entry that changes this value
public record Charter(SortedMap<String, String> members, int format, long compared) {

  /// Returns a copy with a member's address set, or with the member removed if the address is null.
  public Charter with(String name, @Nullable String address) {
    SortedMap<String, String> changed = new TreeMap<>(members);
    changed.compute(name, (_, _) -> address);
    return new Charter(changed, format, compared);
  }

  /// Fails if the cluster's format is newer than the newest format that this version supports.
  ///
  /// @throws ProblemException `format_newer`
  public void verifyReadable(int known) {
    if (format > known) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.FORMAT_NEWER,
              "the cluster writes format "
                  + format
                  + ", but this version supports formats up to "
                  + known
                  + ": upgrade Pinfold"));
    }
  }
}
