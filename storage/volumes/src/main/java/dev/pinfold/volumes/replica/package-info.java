/// ZFS replication of shards to other pools and hosts: planning, sending, verification and
/// promotion.
@NullMarked
package dev.pinfold.volumes.replica;

import org.jspecify.annotations.NullMarked;
