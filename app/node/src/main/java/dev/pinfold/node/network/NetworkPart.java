package dev.pinfold.node.network;

import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.parts.NetworkResource;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.doctor.Finding;
import dev.pinfold.node.doctor.RunningServer;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.part.Part;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The routes and alerts of the networks between nodes.
///
/// @param network null unless a cluster member or a shard node is running in this process
public record NetworkPart(@Nullable NodeNetwork network) implements Part {

  @Override
  public Routes<?> routes() {
    return NetworkResource.ROUTES;
  }

  @Override
  public Starter prepare(NodeConfig config, Closing closing) {
    return _ ->
        new Running(
            NetworkResource.ROUTES.bind(
                new NetworkResource(network == null ? null : network.check())),
            () -> network == null ? List.of() : network.alerts());
  }

  @Override
  public List<Finding> examine(NodeConfig config, RunningServer server, Instant now) {
    return List.of();
  }
}
