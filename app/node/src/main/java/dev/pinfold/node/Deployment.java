package dev.pinfold.node;

import dev.pinfold.base.Problem;
import dev.pinfold.node.config.NodeConfig;
import java.net.InetSocketAddress;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What a server runs: one node, or a member of a cluster, which has one for each tenure.
sealed interface Deployment permits SingleNode, ReplicatedNode {

  /// Those of the node that may write.
  ///
  /// @throws dev.pinfold.base.ProblemException `not_leader`
  NodeParts parts();

  Readiness readiness();

  /// Where each listener listens, by its name.
  Map<String, InetSocketAddress> addresses();

  /// Lets in those whom another configuration names, and shows renewed certificates.
  void take(NodeConfig changed);

  /// Why it must be started anew; null if it need not.
  @Nullable Problem failure();
}
