package dev.pinfold.pins.tracking;

import java.time.Duration;

/// The operator's limits on tracked names.
///
/// @param concurrency the number of concurrent attempts in each lane of the [DueQueue]
/// @param timeout the time limit for one resolution
public record TrackingLimits(
    int namesPerOwner, int namesMax, Duration intervalMin, int concurrency, Duration timeout) {}
