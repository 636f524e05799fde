package dev.pinfold.node;

import dev.pinfold.base.Problem;
import dev.pinfold.gateway.Gateway;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.documents.DocumentsListener;
import dev.pinfold.node.lifecycle.Readiness;
import dev.pinfold.node.listen.Listener;
import dev.pinfold.node.role.Leader;
import dev.pinfold.pins.access.ServicesReader;
import dev.pinfold.pins.egress.EgressBatch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The running form of a server: standalone, or a member of a cluster.
interface Deployment {

  /// Returns the leader role of this process.
  /// @throws dev.pinfold.base.ProblemException `not_leader`
  Leader leader();

  /// Applies a batch of gateway counts on the leader, local or remote.
  /// @throws dev.pinfold.base.ProblemException if the batch must be repeated
  void recordEgress(EgressBatch batch);

  /// Returns read access to the local store, whichever member is the leader.
  ServicesReader reader();

  /// Returns the gateway's holders, or null if it is disabled or the store has not opened yet.
  Gateway.@Nullable Fleet fleet();

  /// Purges all of the gateway's responses from its HTTP cache, if there is one.
  void purgeGateway();

  Readiness readiness();

  List<Listener> listeners();

  /// Returns the MongoDB listener, or null if it is disabled.
  @Nullable DocumentsListener documents();

  /// Applies the credentials of a reloaded configuration.
  void take(NodeConfig changed);

  /// Returns the failure that requires a restart, or null.
  @Nullable Problem failure();
}
