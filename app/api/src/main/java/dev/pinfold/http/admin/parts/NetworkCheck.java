package dev.pinfold.http.admin.parts;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Measures the networks between the members or shard nodes of a cluster.
public interface NetworkCheck {

  /// The result for one network. Nodes exchange its JSON form.
  ///
  /// @param address the address of the target node on that network
  /// @param latencySeconds the round-trip time, or null if the node was not reached
  /// @param bitsPerSecond the throughput, or null if it was not measured
  /// @param problems the failures and the unmet expectations
  record Measurement(
      String network,
      String address,
      @Nullable Double latencySeconds,
      @Nullable Long bitsPerSecond,
      List<String> problems) {}

  /// Returns the nodes' addresses on the replication network, by name.
  SortedMap<String, String> nodes();

  /// Measures each network from one node to another, against the expectations of the first.
  ///
  /// @throws dev.pinfold.base.ProblemException `member_not_found`
  List<Measurement> check(String from, String to, boolean withBandwidth);
}
