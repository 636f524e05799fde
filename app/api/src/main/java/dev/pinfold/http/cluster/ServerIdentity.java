package dev.pinfold.http.cluster;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The server's identity as an IPFS Cluster peer.
/// @param id its peer ID, which is stable across restarts
/// @param name its display name
/// @param addresses its multiaddresses; may be empty
/// @param localPeer the ID or name of the [local peer][LocalPeer]; null to find it by its daemon
public record ServerIdentity(
    String id, String name, List<String> addresses, @Nullable String localPeer) {

  /// Version of IPFS Cluster that this API follows.
  static final String CLUSTER_VERSION = "1.1.6";

  public ServerIdentity {
    addresses = List.copyOf(addresses);
  }

  public ServerIdentity(String id, String name, List<String> addresses) {
    this(id, name, addresses, null);
  }

  public ServerIdentity withLocalPeer(@Nullable String peer) {
    return new ServerIdentity(id, name, addresses, peer);
  }
}
