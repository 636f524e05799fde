package dev.pinfold.replication;

import dev.pinfold.replication.link.Dialer;
import dev.pinfold.replication.link.LinkService;

/// What a member has for as long as it runs, in the group or not.
///
/// @param format the latest that it knows
record Context(
    MemberOptions options,
    int format,
    Home home,
    Dialer dialer,
    Survey survey,
    LinkService links) {}
