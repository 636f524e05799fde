package dev.pinfold.replication;

import dev.pinfold.replication.link.ClusterPort;
import dev.pinfold.replication.link.Dialer;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.jspecify.annotations.Nullable;

/// The resources that a member keeps for its whole lifetime, whether or not it is in the Raft
/// group.
///
/// @param format the newest database format that it supports
record Context(
    MemberOptions options,
    int format,
    MemberDirectory home,
    Dialer dialer,
    PeerPoller poller,
    SplitBrainGuard guard,
    @Nullable GrpcTlsConfig tls,
    ClusterPort port) {}
