package dev.pinfold.shards;

import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.replication.MemberOptions;
import dev.pinfold.replication.link.MutualTls;
import dev.pinfold.shards.leader.Steering;
import dev.pinfold.shards.map.Node;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The configuration of a shard node.
///
/// @param self the node's identity and advertised address
/// @param listenHost the local address to listen on
/// @param tls the node's certificates; if null, anyone who can connect has full access
/// @param directory where the node saves its shard map
/// @param engine the database options of each replica
/// @param tuning the Raft settings of each replica
/// @param steering the balancer settings, which apply while this node leads the directory. Its
///     initial nodes are also the seeds through which this node joins
public record NodeOptions(
    Node self,
    String listenHost,
    @Nullable MutualTls tls,
    Path directory,
    Volumes volumes,
    DatabaseOptions engine,
    MemberOptions.Tuning tuning,
    Steering steering) {}
