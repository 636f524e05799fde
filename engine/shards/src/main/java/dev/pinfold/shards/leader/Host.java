package dev.pinfold.shards.leader;

import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.router.Router;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/// What a node gives the leaders that run on it.
///
/// @param router with the node's map
/// @param pressures of nodes by their names, see [dev.pinfold.shards.wire.Request.Heartbeat]
public record Host(Router router, Supplier<Map<String, Double>> pressures, Tally tally) {
  ShardMap map() {
    return router.map();
  }

  /// What has happened to transactions on a node since its start.
  public static final class Tally {
    public final LongAdder alone = new LongAdder();
    public final LongAdder decided = new LongAdder();
    public final LongAdder orphaned = new LongAdder();
    public final LongAdder gaveWay = new LongAdder();
    public final LongAdder slowed = new LongAdder();
    final Semaphore views = new Semaphore(Viewing.VIEWS_MAX);
  }
}
