package dev.pinfold.shards;

import dev.pinfold.replication.link.ClusterPort;
import dev.pinfold.shards.leader.Host;
import java.time.Clock;
import java.util.List;
import java.util.function.Supplier;

/// The resources that all replicas on a node share.
///
/// @param seeds supplies the addresses of the initial nodes
record NodeContext(
    NodeOptions options,
    Supplier<List<String>> seeds,
    ClusterPort port,
    Host host,
    Clock expiryClock) {}
