package dev.pinfold.volumes.watch.measure;

import org.jspecify.annotations.Nullable;

/// The measured state of a pool.
///
/// @param status its health, devices, errors and last scrub
/// @param space its space usage, or null while it is suspended
/// @param io its device I/O, or null while it is suspended or if not requested
/// @param latencies its latency histogram since import
public record PoolMeasure(
    PoolStatus status, @Nullable PoolSpace space, @Nullable PoolIo io, Latencies latencies) {}
