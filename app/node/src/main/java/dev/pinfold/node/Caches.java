package dev.pinfold.node;

import dev.pinfold.feeds.caches.Channel;
import dev.pinfold.feeds.caches.Purger;
import dev.pinfold.feeds.caches.SharedBuckets;
import dev.pinfold.feeds.caches.SharedCache;
import dev.pinfold.http.OwnerRateLimit;
import dev.pinfold.node.config.CachesConfig;
import dev.pinfold.node.metrics.NodeMetrics;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.move.Serving;
import dev.pinfold.pins.service.TimedCache;
import java.time.Clock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The caches of a node, as its configuration has them.
///
/// @param owners keeps owners and tokens
/// @param buckets of the rate limits; null if the node has its own
record Caches(ReadCache owners, OwnerRateLimit.@Nullable Buckets buckets) {
  /// Starts them, and puts that of pins in front of the store.
  static Caches start(
      CachesConfig config, Serving serving, NodeMetrics metrics, Clock clock, Closing closing) {
    ReadCache owners = new TimedCache();
    ReadCache pins = ReadCache.NONE;
    OwnerRateLimit.Buckets buckets = null;
    if (config.redis() != null) {
      Channel channel = new Channel(config.redis(), serving.registry(), clock);
      closing.add("Redis", channel::close);
      SharedCache ofOwners = new SharedCache(channel);
      SharedCache ofPins = new SharedCache(channel);
      closing.add("metrics of caches", metrics.caches(channel, ofOwners, ofPins));
      owners = ofOwners;
      pins = ofPins;
      buckets = new SharedBuckets(channel)::take;
    }
    if (config.purge() != null) {
      Purger purger = new Purger(config.purge());
      closing.add("purges", purger::close);
      closing.add("metrics of purges", metrics.purges(purger));
      owners = purger.behind(owners, _ -> List.of(Purger.ALL));
      pins = purger.behind(pins, subjects -> subjects);
    }
    serving.use(pins);
    return new Caches(owners, buckets);
  }
}
