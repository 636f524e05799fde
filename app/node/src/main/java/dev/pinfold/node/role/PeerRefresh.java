package dev.pinfold.node.role;

import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.Seldom;
import dev.pinfold.pins.service.Peers;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Periodically reloads peers on a read-only node, so that it sees the heartbeats that the leader
/// has stored.
final class PeerRefresh {

  private static final Duration EVERY_MAX = Duration.ofSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(PeerRefresh.class);

  private PeerRefresh() {}

  /// Starts refreshing. A failed read is retried.
  /// @return an action that stops the refresh
  static Runnable start(Peers peers, Duration heartbeat) {
    Duration every = Duration.ofNanos(Math.min(EVERY_MAX.toNanos(), heartbeat.toNanos() / 2));
    Seldom seldom = new Seldom();
    PeriodicTask task =
        new PeriodicTask(
            Thread.ofPlatform().daemon().name("peer-refresh"),
            () -> {
              peers.refresh();
              return every;
            },
            e -> {
              seldom.say("", more -> LOG.warn("cannot reload the peers; retrying{}", more, e));
              return every;
            });
    task.start();
    return () -> {
      task.stop();
      task.join();
    };
  }
}
