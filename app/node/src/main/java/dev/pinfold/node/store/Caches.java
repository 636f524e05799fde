package dev.pinfold.node.store;

import dev.pinfold.feeds.caches.Channel;
import dev.pinfold.feeds.caches.Purger;
import dev.pinfold.feeds.caches.SharedBuckets;
import dev.pinfold.feeds.caches.SharedCache;
import dev.pinfold.gateway.CacheTags;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.http.limit.OwnerRateLimit;
import dev.pinfold.node.config.CachesConfig;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.metrics.NodeMetrics;
import dev.pinfold.node.metrics.ScrapeBuilder;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.move.Serving;
import dev.pinfold.pins.service.TimedCache;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The configured caches of a node.
/// @param owners caches owners and tokens
/// @param buckets shared rate limit buckets; null if rate limits are local to the node
/// @param alerts supplies an alert for each cache that is failing
/// @param purgeGateway see [Store]
record Caches(
    ReadCache owners,
    OwnerRateLimit.@Nullable Buckets buckets,
    Supplier<List<Alert>> alerts,
    Runnable purgeGateway) {
  /// Keeps a restored copy out of Redis, where the original would accept its values.
  private record UnlessCopy(BooleanSupplier isCopy, ReadCache shared, ReadCache local)
      implements ReadCache {
    private ReadCache active() {
      return isCopy.getAsBoolean() ? local : shared;
    }

    @Override
    public <T extends Record> @Nullable T get(
        String key, Class<T> type, Function<T, String> subject, Supplier<@Nullable T> read) {
      return active().get(key, type, subject, read);
    }

    @Override
    public void changed(Collection<String> subjects) {
      active().changed(subjects);
    }
  }

  /// Starts the caches and installs the pin cache in front of the store.
  static Caches start(
      CachesConfig config,
      Serving serving,
      BooleanSupplier isCopy,
      NodeMetrics metrics,
      Clock clock,
      Closing closing) {
    ReadCache owners = new TimedCache();
    ReadCache pins = ReadCache.NONE;
    OwnerRateLimit.Buckets buckets = null;
    Map<String, Supplier<@Nullable String>> failures = new LinkedHashMap<>();
    if (config.redis() != null) {
      Channel channel = new Channel(config.redis(), serving.registry(), clock);
      closing.add("Redis", channel::close);
      SharedCache ofOwners = new SharedCache(channel);
      SharedCache ofPins = new SharedCache(channel);
      closing.add("cache metrics", metrics.offer(() -> collect(channel, ofOwners, ofPins)));
      failures.put("redis", channel::failure);
      owners = new UnlessCopy(isCopy, ofOwners, owners);
      pins = new UnlessCopy(isCopy, ofPins, pins);
      buckets = new SharedBuckets(channel)::take;
    }
    List<Purger> purgers = new ArrayList<>();
    if (config.purge() != null) {
      Purger purger = new Purger(config.purge(), config.purgesPerHour());
      closing.add("purges", purger::close);
      purgers.add(purger);
      failures.put("purge", purger::failure);
      owners = purger.behind(owners, _ -> List.of(Purger.ALL));
      pins = purger.behind(pins, subjects -> subjects);
    }
    Runnable purgeGateway = () -> {};
    if (config.gatewayPurge() != null) {
      Purger purger = new Purger(config.gatewayPurge(), config.purgesPerHour(), CacheTags.ALL);
      GatewayPurges purges = new GatewayPurges(purger);
      closing.add("gateway purges", purges::close);
      purgers.add(purger);
      failures.put("gateway_purge", purger::failure);
      serving.onWrite(purges);
      purgeGateway = () -> purges.purge(CacheTags.ALL);
    }
    if (!purgers.isEmpty()) {
      closing.add("purge metrics", metrics.offer(() -> collect(purgers)));
    }
    serving.use(pins);
    return new Caches(owners, buckets, () -> alerts(failures), purgeGateway);
  }

  private static List<Alert> alerts(Map<String, Supplier<@Nullable String>> failures) {
    return failures.entrySet().stream()
        .flatMap(
            cache ->
                Stream.ofNullable(cache.getValue().get())
                    .map(why -> new Alert("caches", cache.getKey(), "", why)))
        .toList();
  }

  private static MetricSnapshots collect(Channel channel, SharedCache owners, SharedCache pins) {
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.gauge(
        "pinfold_cache_usable",
        "1 while cache invalidations from all servers arrive through Redis, otherwise 0.",
        channel.isWhole() ? 1 : 0);
    scrape.counters(
        "pinfold_cache_owner_reads",
        "Reads of owners and tokens, by the cache level that served them.",
        "level",
        owners.reads());
    scrape.counters(
        "pinfold_cache_pin_reads",
        "Reads of pins and pin requests, by the cache level that served them.",
        "level",
        pins.reads());
    return scrape.build();
  }

  private static MetricSnapshots collect(List<Purger> purgers) {
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.counter(
        "pinfold_cache_purge_failures",
        "Failed purge requests to the HTTP cache.",
        purgers.stream().mapToLong(Purger::failures).sum());
    return scrape.build();
  }
}
