package dev.pinfold.pins.documents;

import dev.pinfold.documents.ReadView;
import java.util.List;

/// The progress of a store from format 4 to format 5. Readers get it from their read view, because
/// it can change while a follower's store is open.
enum FormatStage {
  /// All data is in format 4.
  OLD,
  /// Writes use format 5, but counters and queue entries of format 4 may remain.
  CONVERTING,
  /// All counters and queue entries are in format 5.
  CONVERTED;

  /// The engine counter that stores the ordinal.
  static final String COUNTER = "format-stage";

  private static final List<FormatStage> ALL = List.of(values());

  static FormatStage of(ReadView view) {
    return ALL.get((int) view.counter(COUNTER));
  }
}
