package dev.pinfold.shards.leader;

import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.router.Router;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/// The node-wide services that shard leaders share.
///
/// @param router the router, which has the node's shard map
/// @param pressures the disk pressure by node name; see [dev.pinfold.shards.wire.Request.Heartbeat]
public record Host(Router router, Supplier<Map<String, Double>> pressures, Tally tally) {
  ShardMap map() {
    return router.map();
  }

  /// The node's counters and estimates.
  public static final class Tally {
    public final LongAdder alone = new LongAdder();
    public final LongAdder decided = new LongAdder();
    public final LongAdder orphaned = new LongAdder();
    public final LongAdder gaveWay = new LongAdder();
    public final LongAdder slowed = new LongAdder();
    public final ActiveUsers activeUsers = new ActiveUsers();
    final Semaphore views = new Semaphore(ViewSession.VIEWS_MAX);
  }
}
