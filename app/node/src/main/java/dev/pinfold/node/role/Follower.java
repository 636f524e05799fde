package dev.pinfold.node.role;

import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.lifecycle.Readiness;
import dev.pinfold.node.store.Backends;
import dev.pinfold.node.store.Store;
import dev.pinfold.pins.jobs.Jobs;
import dev.pinfold.pins.service.Services;
import java.util.List;

/// The read-only role, which a cluster member runs while it belongs to the Raft group. It
/// authenticates requests and serves reads that allow stale data.
public record Follower(Store store, RoleApis apis) {

  /// Starts a follower on the member's database.
  public static Follower start(ServerProcess process, Backends backends, Closing closing) {
    NodeConfig config = process.config();
    Store store = Store.open(config, backends, process.metrics(), process.clock(), closing);
    Services services = store.services();
    closing.add("peers", PeerRefresh.start(services.peers(), config.service().heartbeat()));
    return new Follower(
        store,
        RoleApis.build(
            process, store, new Readiness(), new Jobs(services), null, List.of(), closing));
  }

  public Services services() {
    return store.services();
  }
}
