package dev.pinfold.node.metrics;

import dev.pinfold.base.ProblemException;
import dev.pinfold.http.admin.AdminApi;
import dev.pinfold.http.admin.Alert;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Counts the firing alerts of all sources on each scrape, so that one alerting rule covers them.
public record AlertMetrics(AdminApi api) implements MultiCollector {

  private static final Logger LOG = System.getLogger(AlertMetrics.class.getName());

  @Override
  public MetricSnapshots collect() {
    List<Alert> alerts = new ArrayList<>();
    try {
      api.addAlertsTo(alerts);
    } catch (ProblemException e) {
      LOG.log(Level.DEBUG, "omitting the alerts that need the store", e);
    }
    Map<List<String>, Integer> counts = new HashMap<>();
    alerts.forEach(alert -> counts.merge(List.of(alert.source(), alert.name()), 1, Integer::sum));
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.gauges(
        "pinfold_alerts",
        "Number of firing alerts, as in GET /v1/alerts. In a cluster, the leader exports it.",
        List.of("source", "alert"),
        counts);
    return scrape.build();
  }
}
