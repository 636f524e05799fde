package dev.pinfold.node.denylist;

import dev.pinfold.http.admin.parts.Denylist;
import dev.pinfold.node.metrics.ScrapeBuilder;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.HashMap;
import java.util.Map;

/// Denylist metrics. A server without denylist files has none.
record DenylistMetrics(Denylist denylist) implements MultiCollector {

  @Override
  public MetricSnapshots collect() {
    Map<String, Long> rules = new HashMap<>();
    Map<String, Integer> invalid = new HashMap<>();
    for (Denylist.FileStatus file : denylist.files()) {
      rules.put(file.path(), file.rules());
      invalid.put(file.path(), file.error() == null ? 0 : 1);
    }
    ScrapeBuilder scrape = new ScrapeBuilder();
    if (rules.isEmpty()) {
      return scrape.build();
    }
    scrape.gauges("pinfold_denylist_rules", "Denylist rules in use, per file.", "file", rules);
    scrape.gauges(
        "pinfold_denylist_invalid",
        "1 if the denylist file is invalid, truncated or unreadable, otherwise 0.",
        "file",
        invalid);
    scrape.counter(
        "pinfold_denylist_rejections",
        "Pin requests that the denylist rejected.",
        denylist.rejected());
    return scrape.build();
  }
}
