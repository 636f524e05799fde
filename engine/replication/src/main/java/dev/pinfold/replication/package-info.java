/// Raft replication of one database, for high availability with automatic failover. Start with
/// [dev.pinfold.replication.Member] and this module's `DESIGN.md`.
@NullMarked
package dev.pinfold.replication;

import org.jspecify.annotations.NullMarked;
