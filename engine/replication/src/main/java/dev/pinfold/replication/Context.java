package dev.pinfold.replication;

import dev.pinfold.replication.link.Dialer;
import dev.pinfold.replication.link.LinkService;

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
    LinkService links) {}
