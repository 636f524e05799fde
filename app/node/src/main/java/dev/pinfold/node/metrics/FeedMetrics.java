package dev.pinfold.node.metrics;

import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.feeds.carrier.FeedStatus;
import dev.pinfold.http.admin.Feeds;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The figures of the feeds, as the server knows them: a scrape asks no sink.
record FeedMetrics(Feeds feeds, Clock clock) implements MultiCollector {
  @Override
  public MetricSnapshots collect() {
    long now = clock.millis();
    Figures figures = new Figures();
    Map<List<String>, Integer> alerts = new HashMap<>();
    for (Feed feed : feeds.all()) {
      Set<String> on = feed.status().alerts(feed.plan(), now).keySet();
      FeedStatus.ALERTS.forEach(
          alert -> alerts.put(List.of(feed.plan().name(), alert), on.contains(alert) ? 1 : 0));
    }
    if (alerts.isEmpty()) {
      return figures.build();
    }
    figures.gauges(
        "pinfold_feed_alert",
        "1 while an alert of a feed is going on.",
        List.of("feed", "alert"),
        alerts);
    figures.gauges(
        "pinfold_feed_lag_seconds",
        "For how long a sink may have lacked a change.",
        "feed",
        each(status -> status.lag(now).toSeconds()));
    figures.gauges(
        "pinfold_feed_refused_rows", "Rows that are set aside.", "feed", each(FeedStatus::refused));
    figures.gauges(
        "pinfold_feed_checked_timestamp_seconds",
        "When all rows were last compared or copied; 0 if never.",
        "feed",
        each(status -> status.checked() / 1_000));
    figures.counters(
        "pinfold_feed_rows",
        "Rows that were written or removed.",
        "feed",
        each(FeedStatus::carried));
    figures.counters(
        "pinfold_feed_failures",
        "Steps that failed, and are tried again.",
        "feed",
        each(FeedStatus::failures));
    return figures.build();
  }

  private Map<String, Long> each(Function<FeedStatus, Long> figure) {
    return feeds.all().stream()
        .collect(Collectors.toMap(feed -> feed.plan().name(), feed -> figure.apply(feed.status())));
  }
}
