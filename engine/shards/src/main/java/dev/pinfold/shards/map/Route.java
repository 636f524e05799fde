package dev.pinfold.shards.map;

/// A shard as the sender of a request knows it. Its leader refuses the request if that is out of
/// date.
///
/// @param catalog see [Header]
public record Route(int shard, Slots slots, long catalog) {}
