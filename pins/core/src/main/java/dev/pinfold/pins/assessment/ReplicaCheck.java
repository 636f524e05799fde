package dev.pinfold.pins.assessment;

/// A check that a peer must run on its replica before a deletion can rely on it.
///
/// @param deep whether to hash all blocks. Otherwise the stored hash suffices, and the peer checks
///     only the pin and its root block
public record ReplicaCheck(String peer, boolean deep) {}
