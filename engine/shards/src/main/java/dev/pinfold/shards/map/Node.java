package dev.pinfold.shards.map;

/// A process that holds copies of shards.
///
/// @param port at which it takes requests; its copies have the `copiesMax` behind it
/// @param zone what may fail together, within its region
/// @param capacity bytes that its copies may take
/// @param draining whether it is to give up all copies
/// @param lost whether it has been silent for so long that its copies count as gone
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

  /// That of one of its ports.
  public String address(int at) {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + at;
  }

  /// Whether it may be given copies.
  public boolean isUsable() {
    return !draining && !lost;
  }

  public Node with(boolean drains, boolean isLost) {
    return new Node(name, host, port, region, zone, capacity, copiesMax, drains, isLost);
  }
}
