package dev.pinfold.node;

import dev.pinfold.base.Problem;
import dev.pinfold.node.config.NodeConfig;
import java.net.InetSocketAddress;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The running form of a server: a standalone node, or a cluster member that starts a node for each
/// role it assumes.
sealed interface Deployment permits SingleNode, ReplicatedNode {

  /// Returns the components of the writable node.
  /// @throws dev.pinfold.base.ProblemException `not_leader`
  NodeParts parts();

  Readiness readiness();

  /// Returns the bound address of each listener, by name.
  Map<String, InetSocketAddress> addresses();

  /// Applies the credentials of a reloaded configuration and reloads TLS certificates.
  void take(NodeConfig changed);

  /// Returns the failure that requires a restart, or null.
  @Nullable Problem failure();
}
