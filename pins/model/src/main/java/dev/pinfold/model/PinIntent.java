package dev.pinfold.model;

/// The desired state of a pin on an IPFS peer. The observed state is a [PlacementStatus].
public enum PinIntent {
  /// The peer should hold the content.
  HELD,
  /// The peer should let the content go.
  RELEASED
}
