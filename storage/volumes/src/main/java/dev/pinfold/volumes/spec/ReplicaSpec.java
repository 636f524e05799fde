package dev.pinfold.volumes.spec;

import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.tool.Host;
import java.time.Duration;

/// A replication target for all shards.
///
/// @param name the name used in messages, metrics, holds and bookmarks
/// @param host the target host
/// @param root the parent of the shards' datasets on the target; nothing outside it is modified
/// @param every the replication interval
/// @param rate the limit in bytes per second, or 0 for unlimited
public record ReplicaSpec(String name, Host host, DatasetName root, Duration every, long rate) {}
