package dev.pinfold.http.cluster;

import java.util.List;

/// The server's identity as an IPFS Cluster peer.
/// @param id its peer ID, which is stable across restarts
/// @param name its display name
/// @param addresses its multiaddresses; may be empty
public record ServerIdentity(String id, String name, List<String> addresses) {

  /// Version of IPFS Cluster that this API follows.
  static final String CLUSTER_VERSION = "1.1.6";

  public ServerIdentity {
    addresses = List.copyOf(addresses);
  }
}
