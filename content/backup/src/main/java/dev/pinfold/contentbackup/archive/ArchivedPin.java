package dev.pinfold.contentbackup.archive;

import dev.pinfold.model.PinMode;
import java.time.Instant;

/// One verified copy of a pin's content in the archive.
///
/// @param pack the id of the pack that contains the copy
/// @param bytes the size of the blocks with their CIDs and lengths
/// @param segments the number of CAR files that [ContentArchive#read] returns
/// @param stored the time at which the pack was written
/// @param damaged whether a read has found the copy corrupt or missing
public record ArchivedPin(
    String pack, PinMode mode, long bytes, int segments, Instant stored, boolean damaged) {

  /// Returns whether the copy was written with all blocks that a pin of this mode needs.
  public boolean covers(PinMode wanted) {
    return mode == PinMode.RECURSIVE || wanted == PinMode.DIRECT;
  }

  ArchivedPin withDamage(boolean found) {
    return new ArchivedPin(pack, mode, bytes, segments, stored, found);
  }
}
