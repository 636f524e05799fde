package dev.pinfold.node.shards;

import dev.pinfold.node.metrics.ScrapeBuilder;
import dev.pinfold.shards.ShardNode;
import dev.pinfold.shards.plan.Load;
import dev.pinfold.shards.plan.Overview;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Metrics of a shard node. A scrape does not contact other nodes.
public record ShardMetrics(Supplier<ShardNode.Status> node) implements MultiCollector {
  @Override
  public MetricSnapshots collect() {
    ShardNode.Status status = node.get();
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.gauges(
        "pinfold_shards_alert",
        "1 while the shard alert is firing, otherwise 0.",
        "alert",
        Overview.ALERTS.stream()
            .collect(
                Collectors.toMap(name -> name, name -> status.alerts().containsKey(name) ? 1 : 0)));
    scrape.gauge("pinfold_shards_epoch", "Epoch of the shard map on this node.", status.epoch());
    scrape.gauge("pinfold_shards_shards", "Number of shards that own slots.", status.shards());
    scrape.gauge(
        "pinfold_shards_transfers", "Shard splits and merges in progress.", status.transfers());
    scrape.gauge(
        "pinfold_shards_copies", "Number of shard replicas on this node.", status.copies());
    scrape.gauge(
        "pinfold_shards_used_bytes",
        "Disk space used by the shard replicas on this node, in bytes.",
        status.bytes());
    scrape.gauge(
        "pinfold_shards_capacity_bytes",
        "Disk space that shard replicas may use on this node, in bytes.",
        status.capacity());
    scrape.gauge(
        "pinfold_shards_pressure",
        "Disk pressure on this node, from 0 (enough free space) to 1 (full).",
        status.pressure());
    scrape.counters(
        "pinfold_shards_transactions",
        "Transactions on the shards that this node has led, by outcome.",
        "end",
        Map.of(
            "alone",
            status.tally().alone.sum(),
            "decided",
            status.tally().decided.sum(),
            "orphaned",
            status.tally().orphaned.sum(),
            "gave_way",
            status.tally().gaveWay.sum()));
    scrape.counter(
        "pinfold_shards_slowed_writes",
        "Writes that were throttled because a node is nearly full.",
        status.tally().slowed.sum());
    scrape.gauges(
        "pinfold_shard_bytes",
        "Size of each shard that this node leads, in bytes.",
        "shard",
        byShard(status, Load::allBytes));
    scrape.gauges(
        "pinfold_shard_requests_per_second",
        "Requests per second for each shard that this node leads.",
        "shard",
        byShard(status, Load::rate));
    scrape.gauges(
        "pinfold_shard_growth_bytes_per_day",
        "Growth of each shard that this node leads, in bytes per day.",
        "shard",
        byShard(status, Load::growth));
    scrape.gauges(
        "pinfold_shard_active_users",
        "Estimated distinct hash tags accessed in the last day, for each shard that this node leads.",
        "shard",
        status.tally().activeUsers.byShard().entrySet().stream()
            .collect(Collectors.toMap(each -> each.getKey().toString(), Map.Entry::getValue)));
    return scrape.build();
  }

  private static Map<String, Number> byShard(
      ShardNode.Status status, Function<Load, Number> figure) {
    return status.loads().stream()
        .collect(Collectors.toMap(load -> Integer.toString(load.shard()), figure, (one, _) -> one));
  }
}
