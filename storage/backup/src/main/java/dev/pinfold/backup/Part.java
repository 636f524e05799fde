package dev.pinfold.backup;

import java.util.Comparator;

/// A base backup or a journal segment in an archive.
sealed interface Part permits BaseBackup, JournalSegment {

  /// The order in which parts took effect, regardless of timestamps.
  Comparator<Part> ORDER =
      Comparator.comparingLong(Part::term)
          .thenComparingLong(part -> part.end().entry())
          .thenComparing(part -> part instanceof BaseBackup)
          .thenComparing(Part::name);

  /// Returns the writer's term. A later writer has a higher term.
  long term();

  /// Returns the earliest time that the part covers, in milliseconds since 1970.
  long from();

  /// Returns the position of the last entry.
  Position end();

  /// Returns the object name.
  String name();
}
