package dev.pinfold.shards.map;

/// A shard replica: one member of the shard's Raft group.
///
/// @param number the replica's id, which is never reused
/// @param port the node's port; one of the ports after it if an earlier release created the replica
/// @param replaces the number of the replica to remove once this one has joined, or 0
public record Copy(long number, String node, int port, Role role, long replaces) {
  /// The lifecycle states of a replica.
  public enum Role {
    JOINING,
    VOTING,
    LEAVING
  }

  /// Returns the replica's member name in its Raft group.
  public String member() {
    return "c" + number;
  }

  Copy as(Role next) {
    return new Copy(number, node, port, next, 0);
  }
}
