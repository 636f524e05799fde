package dev.pinfold.backup;

import dev.pinfold.documents.storage.Envelope;
import java.time.Instant;

/// The place of an entry in the journal.
///
/// @param entry its number
/// @param checksum its own, without a sign
/// @param commit the last one up to it
/// @param time in milliseconds since 1970
record Position(long entry, long branch, long checksum, long commit, long time) {

  static Position of(Envelope envelope) {
    return new Position(
        envelope.number(),
        envelope.branch(),
        Integer.toUnsignedLong(envelope.checksum()),
        envelope.last(),
        envelope.time());
  }

  /// An envelope with all that a reader of the journal compares.
  ///
  /// @param other any envelope of the database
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
