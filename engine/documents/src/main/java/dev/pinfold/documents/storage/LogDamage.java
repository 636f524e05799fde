package dev.pinfold.documents.storage;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Describes damage to the write-ahead log that makes synced data unreadable.
///
/// @param file the damaged log file; null if no log file is left
/// @param kind the kind of damage
/// @param place the offset of the first unusable byte
/// @param before the last commit before the damage; 0 if none
/// @param behind the last commit known to follow the damage; 0 if none
/// @param readable the number of commits after the damage that are still readable
record LogDamage(
    @Nullable Path file, Kind kind, long place, long before, long behind, long readable) {

  enum Kind {
    /// Bytes have changed.
    CHANGED,
    /// What was written before the file's first record is missing.
    GAP,
    /// The file ends too early, or the next one is missing.
    CUT
  }

  boolean isAt(LogDamage other) {
    return place == other.place && Objects.equals(file, other.file);
  }

  /// @param directory the database
  /// @param inTables the last commit that is in its tables
  Problem problem(Path directory, long inTables) {
    long intact = Math.max(before, inTables);
    Problem problem =
        Problem.of(
                Problem.Kind.CORRUPT,
                ErrorCodes.LOG_DAMAGED,
                "the write-ahead log of the database in "
                    + directory
                    + " is damaged: "
                    + where()
                    + (intact > 0
                        ? ". Commits up to " + intact + " are intact"
                        : ". No commit is intact")
                    + "; "
                    + lost(intact))
            .with("directory", directory.toString())
            .with("intact_commit", intact);
    if (behind > intact) {
      problem = problem.with("lost_commit", behind);
    }
    return file == null
        ? problem
        : problem.with("log", file.getFileName().toString()).with("byte", place);
  }

  private String where() {
    if (file == null) {
      return "its files are missing";
    }
    String name = file.getFileName().toString();
    return switch (kind) {
      case CHANGED -> name + " is corrupt at byte " + place;
      case GAP -> "the data before " + name + " is missing";
      case CUT -> name + " is truncated at byte " + place + ", or the next log is missing";
    };
  }

  private String lost(long intact) {
    if (behind <= intact) {
      return "the number of later commits is unknown";
    }
    return "later commits up to "
        + behind
        + " are lost"
        + (readable > 0 ? ", of which " + readable + " are readable but cannot be applied" : "");
  }
}
