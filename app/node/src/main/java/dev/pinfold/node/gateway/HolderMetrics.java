package dev.pinfold.node.gateway;

import dev.pinfold.gateway.holders.Holders;
import dev.pinfold.node.metrics.ScrapeBuilder;
import dev.pinfold.pins.hosts.HolderStatus;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.HashMap;
import java.util.Map;

/// Collects the states of the daemons' gateways on each scrape.
record HolderMetrics(Holders holders) implements MultiCollector {

  @Override
  public MetricSnapshots collect() {
    Map<String, Integer> states = new HashMap<>();
    for (HolderStatus.State state : HolderStatus.State.values()) {
      states.put(state.word(), 0);
    }
    holders.statuses().forEach(status -> states.merge(status.state().word(), 1, Integer::sum));
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.gauges(
        "pinfold_gateway_peers",
        "Peers by the state of their daemon's gateway, as this server has probed it.",
        "state",
        states);
    scrape.gauge(
        "pinfold_gateway_unusable_peers",
        "Live, enabled peers from which this server's gateway cannot read.",
        holders.unusable().size());
    return scrape.build();
  }
}
