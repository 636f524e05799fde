package dev.pinfold.node;

import dev.pinfold.http.OwnerRateLimit;
import dev.pinfold.http.admin.Backups;
import dev.pinfold.http.admin.Feeds;
import dev.pinfold.http.cluster.Uploads;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.documents.ShardsPort;
import dev.pinfold.node.metrics.NodeMetrics;
import dev.pinfold.node.volume.VolumeWork;
import dev.pinfold.pins.jobs.Jobs;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.service.Services;
import org.jspecify.annotations.Nullable;

/// The components of a node that its APIs are built from.
/// @param services the services over the active, metered store
/// @param uploads tracks content added through the IPFS daemon; null without a daemon
/// @param volume null if the data directory is not on a managed ZFS volume
/// @param backups null if backups are not configured
/// @param shards null unless this is a shard node
/// @param buckets rate limit buckets; null unless they are shared with other servers
/// @param mover selects the active store and migrates pins between stores
public record NodeParts(
    NodeConfig config,
    Services services,
    Jobs jobs,
    Mover mover,
    Feeds feeds,
    NodeMetrics metrics,
    Readiness readiness,
    @Nullable Uploads uploads,
    @Nullable VolumeWork volume,
    @Nullable Backups backups,
    OwnerRateLimit.@Nullable Buckets buckets,
    @Nullable ShardsPort shards) {}
