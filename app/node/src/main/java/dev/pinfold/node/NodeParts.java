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

/// What an API may be made of.
///
/// @param services over the store that serves, which is metered
/// @param uploads what an IPFS daemon takes for the APIs; null without one
/// @param volume null if the data lies in a plain directory
/// @param backups null if the server makes none
/// @param shards null unless it is a node of shards
/// @param buckets of the rate limits; null unless they are shared with other servers
/// @param mover which store serves, and what moves all pins to another one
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
