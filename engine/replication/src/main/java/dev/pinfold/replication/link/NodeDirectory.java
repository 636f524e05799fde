package dev.pinfold.replication.link;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/// The nodes of a cluster, and the addresses to which requests for them are sent.
///
/// A node is identified by the address in the cluster configuration or the shard map, which Raft
/// always uses. A route sends [Topic#TENANT] links to another address of the same node.
///
/// Safe for use by many threads.
public final class NodeDirectory {
  private final List<Supplier<Map<String, String>>> sources = new CopyOnWriteArrayList<>();
  private final Map<String, String> routes = new ConcurrentHashMap<>();

  /// Adds a source of addresses by node name. It must not block.
  public void add(Supplier<Map<String, String>> source) {
    sources.add(source);
  }

  /// Returns the addresses by node name, including this node's.
  public SortedMap<String, String> addresses() {
    TreeMap<String, String> all = new TreeMap<>();
    sources.forEach(source -> source.get().forEach(all::putIfAbsent));
    return all;
  }

  /// Sends later requests for a node to a target, which may be the node's own address.
  public void route(String address, String target) {
    routes.compute(address, (_, _) -> target.equals(address) ? null : target);
  }

  /// Returns the address to which requests for a node are sent.
  public String target(String address) {
    return routes.getOrDefault(address, address);
  }
}
