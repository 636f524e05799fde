package dev.pinfold.node.webhooks;

import dev.pinfold.feeds.webhooks.DeliveryCounters;
import dev.pinfold.feeds.webhooks.Dispatcher;
import dev.pinfold.feeds.webhooks.DispatcherStatus;
import dev.pinfold.node.metrics.ScrapeBuilder;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Map;

/// Webhook metrics from the dispatcher's in-memory state.
record WebhookMetrics(Dispatcher dispatcher) implements MultiCollector {

  @Override
  public MetricSnapshots collect() {
    DispatcherStatus status = dispatcher.status();
    DeliveryCounters counters = dispatcher.totals();
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.gauges(
        "pinfold_webhooks",
        "Webhooks by state. A failing webhook has had no successful delivery for an hour.",
        "state",
        Map.of(
            "ok", status.enabled() - status.failing(),
            "failing", status.failing(),
            "disabled", status.disabled()));
    scrape.gauge(
        "pinfold_webhook_pending_messages",
        "Messages of enabled webhooks that wait for delivery.",
        status.pending());
    scrape.gauge(
        "pinfold_webhooks_stalled",
        "1 if webhook events have not been collected for a minute, otherwise 0.",
        status.stalled() == null ? 0 : 1);
    scrape.counters(
        "pinfold_webhook_attempts",
        "Delivery attempts of this server by result: delivered, retried, or failed permanently.",
        "result",
        Map.of(
            "delivered", counters.delivered().sum(),
            "retried", counters.retried().sum(),
            "failed", counters.failed().sum()));
    scrape.counter(
        "pinfold_webhook_dropped_messages",
        "Undelivered messages that were dropped from a full queue.",
        counters.dropped().sum());
    return scrape.build();
  }
}
