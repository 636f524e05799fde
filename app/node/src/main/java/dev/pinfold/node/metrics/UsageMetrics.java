package dev.pinfold.node.metrics;

import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.UsageLedger;
import dev.pinfold.pins.usage.UsageChange;
import dev.pinfold.pins.usage.UsageCounters;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Collects the metrics of stored bytes, byte quotas and the usage ledger on each scrape.
public final class UsageMetrics implements MultiCollector {

  private static final Logger LOG = LoggerFactory.getLogger(UsageMetrics.class);

  private final Services services;
  private final UsageLedger ledger;

  public UsageMetrics(Services services, UsageLedger ledger) {
    this.services = services;
    this.ledger = ledger;
  }

  @Override
  public MetricSnapshots collect() {
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.counter(
        "pinfold_byte_quota_rejections",
        "Requests, uploads and fetches that were rejected or stopped by a byte quota.",
        services.byteQuotas().rejections());
    scrape.gauge(
        "pinfold_size_disputed_peers",
        "Peers that have reported a size that other reports contradict.",
        services.work().sizeDisputes().suspects().size());
    scrape.gauge(
        "pinfold_usage_clock_alerts",
        "Number of firing alerts about a wrong clock or reopened days of the usage ledger.",
        ledger.alerts().size());
    try {
      UsageCounters usage = services.store().usage();
      scrape.gauge(
          "pinfold_stored_bytes",
          "Size of all requested content, with each CID counted once.",
          usage.totalBytes());
      scrape.gauge(
          "pinfold_usage_complete",
          "1 if the usage counters include all pins, or 0 if an upgraded store is not counted yet.",
          usage.isComplete() ? 1 : 0);
      scrape.gauge(
          "pinfold_usage_open_since_seconds",
          "Start of the first day that the usage ledger has not closed, as Unix time.",
          ledger.progress().firstOpen().toEpochDay() * UsageChange.DAY_SECONDS);
    } catch (ProblemException e) {
      LOG.warn("cannot read usage metrics from the store", e);
    }
    return scrape.build();
  }
}
