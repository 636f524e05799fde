package dev.pinfold.pinbackup;

import dev.pinfold.backup.RangeSegment;
import dev.pinfold.pins.KeyRange;
import java.util.List;

/// The changes of a range that its holder has stored, and that the archive does not list yet. It is
/// only published to the other servers: a new holder starts again at the head of the archive.
///
/// @param parts contain all changes after `after` and up to `covered`
/// @param gone whether the keyspace no longer retains the changes after `covered`
record RangeProgress(
    KeyRange range, long after, long covered, boolean gone, List<RangeSegment> parts) {
  static RangeProgress startingAt(KeyRange range, long number) {
    return new RangeProgress(range, number, number, false, List.of());
  }

  /// Returns whether this progress continues the changes up to a number.
  boolean continues(long number) {
    return after <= number && number <= covered;
  }

  /// Drops what precedes a number, or starts again there.
  RangeProgress from(long number) {
    return continues(number)
        ? new RangeProgress(
            range,
            number,
            covered,
            gone,
            parts.stream().filter(part -> part.last() > number).toList())
        : startingAt(range, number);
  }
}
