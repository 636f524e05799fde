package dev.pinfold.pins.testkit.world;

/// The guarantees to owners and operators that a simulation checks.
enum Rule {
  /// No copy is unpinned that is wanted where it is, or without which there are too few.
  COPIES_STAY,
  /// Among confirmed replicas, the last allocations unpin. A lost peer moves behind its substitute.
  FIRST_CHOICES_KEEP,
  /// As many copies as wanted and possible, once trouble has ended, and no more.
  MAXIMUM_AGAIN,
  /// A peer that has a pin is not told to pin it.
  NOT_FETCHED_AGAIN,
  /// Peers without room, or silent ones, are not chosen while others can take the pin.
  ROOM,
  /// Like peers get like shares.
  SPREAD,
  /// A pin that is "failed" does not get pinned by the peers that it was on.
  FAILED_IS_FINAL,
  /// A pin that is "pinned" stays so while a peer holds it.
  PINNED_IS_FINAL,
  /// A pin that all peers should hold is "pinned" as soon as it is served.
  NOBODY_HOLDS_UP
}
