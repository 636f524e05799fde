package dev.pinfold.pins.state;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.PastOperation;
import dev.pinfold.pins.PinImage;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// One line of a state export, with exactly one non-null field. The first line is a [Begin] and the
/// last an [End]. A later line for a pin overrides an earlier one.
///
/// @param gone a pin that was removed after its line was written
record StateLine(
    @Nullable Begin begin,
    @Nullable PinImage pin,
    @Nullable Cid gone,
    @Nullable PastOperation operation,
    @Nullable Small record,
    @Nullable End end,
    @Nullable PinDelta delta) {

  /// The format of a [StateExport].
  static final int FORMAT = 1;

  /// The format of [BackupLines], and the newest that can be read.
  static final int BACKUP_FORMAT = 2;

  /// The kind of a [Small] that is not a registry record, but an owner's usage change on an open
  /// day.
  /// Its id is `OWNER/DAY`.
  static final String OPEN_DAY = "usage-changes";

  /// What the lines are.
  ///
  /// @param at when they were begun
  /// @param store the name of the store that they are of
  /// @param pins how many it had
  record Begin(int format, Instant at, String store, long pins) {}

  /// A small record of the registry. A JSON null removes it.
  record Small(String kind, String id, JsonNode value) {}

  /// What makes the lines whole.
  ///
  /// @param lines how many stand before this one
  record End(long lines) {}

  static StateLine of(Begin begin) {
    return new StateLine(begin, null, null, null, null, null, null);
  }

  static StateLine of(PinImage pin) {
    return new StateLine(null, pin, null, null, null, null, null);
  }

  static StateLine of(PinDelta delta) {
    return new StateLine(null, null, null, null, null, null, delta);
  }

  static StateLine gone(Cid cid) {
    return new StateLine(null, null, cid, null, null, null, null);
  }

  static StateLine of(PastOperation operation) {
    return new StateLine(null, null, null, operation, null, null, null);
  }

  static StateLine of(Small record) {
    return new StateLine(null, null, null, null, record, null, null);
  }

  static StateLine of(End end) {
    return new StateLine(null, null, null, null, null, end, null);
  }
}
