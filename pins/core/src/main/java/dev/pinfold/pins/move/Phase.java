package dev.pinfold.pins.move;

import java.util.Locale;

/// The phases of a move.
public enum Phase {
  /// Copies every pin.
  COPYING,
  /// Replicates what changed meanwhile.
  CATCHING_UP,
  /// Compares every pin of both stores.
  VERIFYING,
  /// Both stores are equal, and are kept so: the other one can take over.
  READY,
  /// The other store serves; the first is kept equal, so that there is a way back.
  SOAKING,
  /// The first store is no longer kept equal.
  FINALISED,
  /// Aborted; the first store serves.
  ABORTED;

  /// Name in records and on the wire.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// True if nothing remains to be done.
  public boolean isOver() {
    return this == FINALISED || this == ABORTED;
  }
}
