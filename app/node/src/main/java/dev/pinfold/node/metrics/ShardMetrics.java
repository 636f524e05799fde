package dev.pinfold.node.metrics;

import dev.pinfold.shards.ShardNode;
import dev.pinfold.shards.plan.Load;
import dev.pinfold.shards.plan.Overview;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// The figures of a node of shards. A scrape asks no other node.
record ShardMetrics(Supplier<ShardNode.Status> node) implements MultiCollector {
  @Override
  public MetricSnapshots collect() {
    ShardNode.Status status = node.get();
    Figures figures = new Figures();
    figures.gauges(
        "pinfold_shards_alert",
        "1 while an alert of the shards is going on.",
        "alert",
        Overview.ALERTS.stream()
            .collect(
                Collectors.toMap(name -> name, name -> status.alerts().containsKey(name) ? 1 : 0)));
    figures.gauge("pinfold_shards_epoch", "Of this node's map.", status.epoch());
    figures.gauge("pinfold_shards_shards", "That have slots.", status.shards());
    figures.gauge("pinfold_shards_transfers", "Splits and merges under way.", status.transfers());
    figures.gauge("pinfold_shards_copies", "On this node.", status.copies());
    figures.gauge("pinfold_shards_used_bytes", "What those take on the disk.", status.bytes());
    figures.gauge("pinfold_shards_capacity_bytes", "What they may take.", status.capacity());
    figures.gauge(
        "pinfold_shards_pressure",
        "From 0 while this node has room to 1 when it is full.",
        status.pressure());
    figures.counters(
        "pinfold_shards_transactions",
        "Transactions on the shards that this node has led, by how they ended.",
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
    figures.counter(
        "pinfold_shards_slowed_writes",
        "Writes that have waited, as a node is nearly full.",
        status.tally().slowed.sum());
    figures.gauges(
        "pinfold_shard_bytes",
        "Of each shard that this node leads.",
        "shard",
        byShard(status, Load::allBytes));
    figures.gauges(
        "pinfold_shard_requests_per_second", "Likewise.", "shard", byShard(status, Load::rate));
    figures.gauges(
        "pinfold_shard_growth_bytes_per_day", "Likewise.", "shard", byShard(status, Load::growth));
    return figures.build();
  }

  private static Map<String, Number> byShard(
      ShardNode.Status status, Function<Load, Number> figure) {
    return status.loads().stream()
        .collect(Collectors.toMap(load -> Integer.toString(load.shard()), figure, (one, _) -> one));
  }
}
