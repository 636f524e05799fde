package dev.pinfold.backup;

import dev.pinfold.documents.storage.Envelope;
import java.time.Instant;

/// The position of an entry in the journal.
///
/// @param entry the entry's number
/// @param checksum the entry's checksum, unsigned
/// @param commit the last commit up to and including the entry
/// @param time the time in milliseconds since 1970
record Position(long entry, long branch, long checksum, long commit, long time) {

  static Position of(Envelope envelope) {
    return new Position(
        envelope.number(),
        envelope.branch(),
        Integer.toUnsignedLong(envelope.checksum()),
        envelope.last(),
        envelope.time());
  }

  /// Returns an envelope with the fields that a journal reader compares.
  ///
  /// @param other any envelope of the same database
  Envelope envelope(Envelope other) {
    return new Envelope(
        other.version(),
        other.least(),
        other.kind(),
        other.database(),
        branch,
        entry,
        commit,
        commit,
        time,
        0,
        (int) checksum);
  }

  Instant moment() {
    return Instant.ofEpochMilli(time);
  }
}
