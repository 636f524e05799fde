package dev.pinfold.pins.hosts;

import org.jspecify.annotations.Nullable;

/// A gateway's report that a peer could not return a block intact. Members exchange it as JSON.
///
/// @param pin the CID of the replica to check, or null if the peer needs a scrub to find it
public record ReadFailure(String peer, @Nullable String pin) {}
