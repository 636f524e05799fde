/// The transport for all traffic between members other than Raft. It shares Raft's port and TLS
/// settings.
@NullMarked
package dev.pinfold.replication.link;

import org.jspecify.annotations.NullMarked;
