package dev.pinfold.node.feeds;

import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.feeds.carrier.FeedStatus;
import dev.pinfold.http.admin.parts.Feeds;
import dev.pinfold.node.metrics.ScrapeBuilder;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Feed metrics from the server's in-memory state. A scrape does not contact any sink.
record FeedMetrics(Feeds feeds, Clock clock) implements MultiCollector {
  @Override
  public MetricSnapshots collect() {
    long now = clock.millis();
    ScrapeBuilder scrape = new ScrapeBuilder();
    Map<List<String>, Integer> alerts = new HashMap<>();
    for (Feed feed : feeds.all()) {
      Set<String> on = feed.status().alerts(feed.plan(), now).keySet();
      FeedStatus.ALERTS.forEach(
          alert -> alerts.put(List.of(feed.plan().name(), alert), on.contains(alert) ? 1 : 0));
    }
    if (alerts.isEmpty()) {
      return scrape.build();
    }
    scrape.gauges(
        "pinfold_feed_alert",
        "1 while the feed alert is firing, otherwise 0.",
        List.of("feed", "alert"),
        alerts);
    scrape.gauges(
        "pinfold_feed_lag_seconds",
        "Upper bound on the age of the oldest change that the sink has not received, in"
            + " seconds.",
        "feed",
        each(status -> status.lag(now).toSeconds()));
    scrape.gauges(
        "pinfold_feed_refused_rows",
        "Rows that the sink rejected and that are dead-lettered.",
        "feed",
        each(FeedStatus::refused));
    scrape.gauges(
        "pinfold_feed_checked_timestamp_seconds",
        "Unix time of the last full comparison or copy of the feed; 0 if never.",
        "feed",
        each(status -> status.checked() / 1_000));
    scrape.counters(
        "pinfold_feed_rows",
        "Rows written to or deleted from the sink.",
        "feed",
        each(FeedStatus::carried));
    scrape.counters(
        "pinfold_feed_failures",
        "Failed feed steps. Each is retried.",
        "feed",
        each(FeedStatus::failures));
    return scrape.build();
  }

  private Map<String, Long> each(Function<FeedStatus, Long> figure) {
    return feeds.all().stream()
        .collect(Collectors.toMap(feed -> feed.plan().name(), feed -> figure.apply(feed.status())));
  }
}
