package dev.pinfold.backup;

import java.util.Optional;

/// Consecutive entries of one branch of the journal, in one object.
///
/// @param first the number of its first entry
/// @param before the checksum of the entry before that
/// @param bytes of its object
record Piece(long term, long first, long before, long from, Position end, long bytes)
    implements Part {

  static final String FOLDER = "journal";

  static Optional<Piece> parse(String name, long bytes) {
    return Names.numbers(name, 9)
        .map(
            n ->
                new Piece(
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

  /// Whether it begins right behind an entry.
  boolean follows(Position position) {
    return first == position.entry() + 1 && before == position.checksum();
  }

  /// Whether an entry is one of its own.
  boolean has(Position position) {
    return position.branch() == end.branch()
        && first <= position.entry()
        && position.entry() <= end.entry();
  }

  /// Whether it has all that another one has, as after a merge.
  boolean covers(Piece other) {
    return term == other.term && first <= other.first && has(other.end);
  }
}
