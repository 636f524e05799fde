package dev.pinfold.node.role;

import dev.pinfold.pins.service.Peers;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Periodically reloads peers on a read-only node, so that it sees the heartbeats that the leader
/// has stored.
final class PeerRefresh {

  private static final Duration EVERY_MAX = Duration.ofSeconds(2);

  private PeerRefresh() {}

  /// Starts refreshing. A failed read stops the refresh and takes the member out of service.
  /// @return an action that stops the refresh
  static Runnable start(Peers peers, Duration heartbeat) {
    ScheduledExecutorService thread =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("peer-refresh").factory());
    long every = Math.min(EVERY_MAX.toNanos(), heartbeat.toNanos() / 2);
    Future<?> _ = thread.scheduleWithFixedDelay(peers::refresh, 0, every, TimeUnit.NANOSECONDS);
    return thread::close;
  }
}
