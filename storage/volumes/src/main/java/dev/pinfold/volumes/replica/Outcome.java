package dev.pinfold.volumes.replica;

import dev.pinfold.volumes.tool.Snapshot;
import org.jspecify.annotations.Nullable;

/// The result of a replication run.
///
/// @param last the target's newest snapshot, or null if there was nothing to send
/// @param streams the number of streams sent
/// @param bytes the total size of those streams
public record Outcome(@Nullable Snapshot last, int streams, long bytes) {}
