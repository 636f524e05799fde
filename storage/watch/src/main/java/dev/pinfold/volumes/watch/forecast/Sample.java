package dev.pinfold.volumes.watch.forecast;

import java.time.Instant;

/// A disk usage sample.
///
/// @param at the time, in whole seconds
/// @param bytes the usage
public record Sample(Instant at, long bytes) {}
