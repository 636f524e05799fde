package dev.pinfold.shards;

import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.replication.MemberOptions;
import dev.pinfold.replication.link.MutualTls;
import dev.pinfold.shards.leader.Steering;
import dev.pinfold.shards.map.Node;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// How a node runs.
///
/// @param self as the others reach it
/// @param listenHost the address of this machine at which it listens
/// @param tls null if whoever reaches it may do everything
/// @param directory for its map
/// @param engine of each copy
/// @param tuning of each copy
/// @param steering counts while this node leads the directory. Its founders are also asked to let
/// it in
public record NodeOptions(
    Node self,
    String listenHost,
    @Nullable MutualTls tls,
    Path directory,
    Volumes volumes,
    DatabaseOptions engine,
    MemberOptions.Tuning tuning,
    Steering steering) {}
