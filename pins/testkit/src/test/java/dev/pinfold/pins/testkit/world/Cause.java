package dev.pinfold.pins.testkit.world;

/// The cause of a change to a pin.
enum Cause {
  /// An owner, or an operator.
  WISH,
  /// A peer that came, or what was found on one.
  PEERS,
  /// A peer that did its work.
  WORK,
  /// Housekeeping.
  TIME
}
