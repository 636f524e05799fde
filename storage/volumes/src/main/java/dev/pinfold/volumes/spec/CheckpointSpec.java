package dev.pinfold.volumes.spec;

import java.time.Duration;

/// The checkpoint schedule and retention policy of a running server.
///
/// @param every the interval; zero disables automatic checkpoints
/// @param keep the retention policy, such as `1x1h(keep=all) | 24x1h | 35x1d | 6x30d`
public record CheckpointSpec(Duration every, String keep) {}
