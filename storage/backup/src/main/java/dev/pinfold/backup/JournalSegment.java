package dev.pinfold.backup;

import java.util.Optional;

/// Consecutive journal entries of one timeline, stored as one object.
///
/// @param first the number of the first entry
/// @param before the checksum of the preceding entry
/// @param bytes the size of the object
record JournalSegment(long term, long first, long before, long from, Position end, long bytes)
    implements Part {

  static final String FOLDER = "journal";

  static Optional<JournalSegment> parse(String name, long bytes) {
    return Names.numbers(name, 9)
        .map(
            n ->
                new JournalSegment(
                    n[0], n[1], n[2], n[3], new Position(n[4], n[5], n[6], n[7], n[8]), bytes));
  }

  @Override
  public String name() {
    return Names.of(
        FOLDER,
        term,
        first,
        before,
        from,
        end.entry(),
        end.branch(),
        end.checksum(),
        end.commit(),
        end.time());
  }

  /// Returns whether this segment starts immediately after an entry.
  boolean follows(Position position) {
    return first == position.entry() + 1 && before == position.checksum();
  }

  /// Returns whether this segment contains an entry.
  boolean has(Position position) {
    return position.branch() == end.branch()
        && first <= position.entry()
        && position.entry() <= end.entry();
  }

  /// Returns whether this segment contains all entries of another, as it does after a merge.
  boolean covers(JournalSegment other) {
    return term == other.term && first <= other.first && has(other.end);
  }
}
