package dev.pinfold.shards.map;

/// A sender's view of a shard. The shard's leader rejects a request whose route is out of date.
///
/// @param catalog see [Header]
public record Route(int shard, Slots slots, long catalog) {}
