package dev.pinfold.shards.map;

/// A process that hosts shard replicas.
///
/// @param port the port for requests and for Raft
/// @param zone the failure domain within the region
/// @param capacity the disk space available to replicas, in bytes
/// @param draining whether all replicas are being moved off the node
/// @param lost whether the node has been unresponsive long enough that its replicas count as lost
public record Node(
    String name,
    String host,
    int port,
    String region,
    String zone,
    long capacity,
    int copiesMax,
    boolean draining,
    boolean lost) {
  public String address() {
    return address(port);
  }

  /// Returns `HOST:PORT` for one of the node's ports.
  public String address(int at) {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + at;
  }

  /// Returns whether new replicas may be placed on the node.
  public boolean isUsable() {
    return !draining && !lost;
  }

  public Node with(boolean drains, boolean isLost) {
    return new Node(name, host, port, region, zone, capacity, copiesMax, drains, isLost);
  }
}
