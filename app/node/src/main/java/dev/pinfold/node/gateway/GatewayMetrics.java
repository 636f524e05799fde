package dev.pinfold.node.gateway;

import dev.pinfold.gateway.Gateway;
import dev.pinfold.node.metrics.ScrapeBuilder;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;

/// Collects the metrics of the gateway's data path on each scrape.
record GatewayMetrics(Gateway gateway) implements MultiCollector {

  @Override
  public MetricSnapshots collect() {
    Gateway.Statistics now = gateway.statistics();
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.counter(
        "pinfold_gateway_cache_hits",
        "Gateway responses found in the memory cache.",
        now.cacheHits());
    scrape.counter(
        "pinfold_gateway_holder_failures",
        "Gateway reads from a daemon that failed, timed out or found a damaged block.",
        now.holderFailures());
    scrape.counter(
        "pinfold_gateway_aborted_responses",
        "Responses that the gateway aborted because it could not or must not complete them.",
        now.aborted());
    scrape.gauge(
        "pinfold_gateway_memory_bytes",
        "Memory reserved by gateway responses in progress.",
        now.memoryBytes());
    return scrape.build();
  }
}
