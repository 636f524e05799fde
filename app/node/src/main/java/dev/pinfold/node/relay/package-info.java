/// Forwards requests from the member that received them to the leader, and retries them after a
/// failover.
@NullMarked
package dev.pinfold.node.relay;

import org.jspecify.annotations.NullMarked;
