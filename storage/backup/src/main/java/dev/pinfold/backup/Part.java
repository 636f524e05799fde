package dev.pinfold.backup;

import java.util.Comparator;

/// A part of a history in an archive.
sealed interface Part permits Base, Piece {

  /// The order in which they came to be in force, whatever clocks said.
  Comparator<Part> ORDER =
      Comparator.comparingLong(Part::term)
          .thenComparingLong(part -> part.end().entry())
          .thenComparing(part -> part instanceof Base)
          .thenComparing(Part::name);

  /// The number of the writer's turn at the archive; a later writer has a greater one.
  long term();

  /// The first moment that it has, in milliseconds since 1970.
  long from();

  /// Its last entry.
  Position end();

  /// The name of its object.
  String name();
}
