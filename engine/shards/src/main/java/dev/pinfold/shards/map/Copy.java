package dev.pinfold.shards.map;

/// A member of a shard's group of Raft.
///
/// @param number never given again
/// @param replaces the copy that leaves when this one has joined, or 0
public record Copy(long number, String node, int port, Role role, long replaces) {
  /// The steps of its life.
  public enum Role {
    JOINING,
    VOTING,
    LEAVING
  }

  /// Its name in its group.
  public String member() {
    return "c" + number;
  }

  Copy as(Role next) {
    return new Copy(number, node, port, next, 0);
  }
}
