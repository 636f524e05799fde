package dev.pinfold.node.role;

import dev.pinfold.base.PeriodicTask;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.lifecycle.Readiness;
import dev.pinfold.node.store.Backends;
import dev.pinfold.node.store.Store;
import dev.pinfold.pins.jobs.Jobs;
import dev.pinfold.pins.service.Services;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/// The read-only role, which a cluster member runs while it belongs to the Raft group. It
/// authenticates requests and serves reads that allow stale data.
public record Follower(Store store, RoleApis apis) {

  /// Starts a follower on the member's database.
  public static Follower start(ServerProcess process, Backends backends, Closing closing) {
    NodeConfig config = process.config();
    Store store = Store.open(config, backends, process.metrics(), process.clock(), closing);
    Services services = store.services();
    // A follower sees the heartbeats that the leader has stored.
    Duration every =
        Collections.min(List.of(Duration.ofSeconds(2), config.service().heartbeat().dividedBy(2)));
    PeriodicTask refresh = PeriodicTask.every("peer-refresh", every, services.peers()::refresh);
    closing.add("peers", refresh::finish);
    refresh.start();
    return new Follower(
        store,
        RoleApis.build(
            process, store, new Readiness(), new Jobs(services), null, List.of(), closing));
  }

  public Services services() {
    return store.services();
  }
}
