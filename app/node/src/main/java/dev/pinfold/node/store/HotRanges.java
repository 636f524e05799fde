package dev.pinfold.node.store;

import dev.pinfold.cql.pins.stats.SlotRange;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.node.metrics.ScrapeBuilder;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Reports the hot slot ranges of the CQL store, as this server's own traffic shows them.
///
/// @param ranges must not block
public record HotRanges(Supplier<List<SlotRange>> ranges) implements MultiCollector {

  public List<Alert> alerts() {
    return ranges.get().stream()
        .map(hot -> new Alert("cql", "hot_range", Integer.toString(hot.range()), hot.describe()))
        .toList();
  }

  @Override
  public MetricSnapshots collect() {
    List<SlotRange> hot = ranges.get();
    Map<String, Double> reads = new TreeMap<>();
    Map<String, Double> writes = new TreeMap<>();
    for (SlotRange one : hot) {
      reads.put(Integer.toString(one.range()), one.readsPerSecond());
      writes.put(Integer.toString(one.range()), one.writesPerSecond());
    }
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.gauge(
        "pinfold_cql_hot_ranges",
        "Slot ranges of the CQL store that were hot on this server in the last minute.",
        hot.size());
    scrape.gauges(
        "pinfold_cql_hot_range_reads_per_second",
        "Pin reads per second by this server in a hot slot range.",
        "range",
        reads);
    scrape.gauges(
        "pinfold_cql_hot_range_writes_per_second",
        "Pin changes per second by this server in a hot slot range.",
        "range",
        writes);
    return scrape.build();
  }
}
