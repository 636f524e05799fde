package dev.pinfold.node.metrics;

import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.UnknownSnapshot;
import io.prometheus.metrics.model.snapshots.UnknownSnapshot.UnknownDataPointSnapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Builds the metric snapshots of one scrape. Not thread-safe.
public final class ScrapeBuilder {

  private final MetricSnapshots.Builder snapshots = MetricSnapshots.builder();

  /// Adds a gauge.
  public void gauge(String name, String help, Number value) {
    snapshots.metricSnapshot(
        GaugeSnapshot.builder()
            .name(name)
            .help(help)
            .dataPoint(GaugeDataPointSnapshot.builder().value(value.doubleValue()).build())
            .build());
  }

  /// Adds a gauge with one series per label value. Adds nothing if `values` is empty.
  public void gauges(String name, String help, String label, Map<String, ? extends Number> values) {
    Map<List<String>, Number> labelled = new HashMap<>();
    values.forEach((value, figure) -> labelled.put(List.of(value), figure));
    gauges(name, help, List.of(label), labelled);
  }

  /// Adds a gauge with several labels.
  /// @param values the series, keyed by their label values
  public void gauges(
      String name, String help, List<String> labels, Map<List<String>, ? extends Number> values) {
    if (values.isEmpty()) {
      return;
    }
    GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(help);
    values.forEach(
        (labelled, value) ->
            gauge.dataPoint(
                GaugeDataPointSnapshot.builder()
                    .labels(Labels.of(labels, labelled))
                    .value(value.doubleValue())
                    .build()));
    snapshots.metricSnapshot(gauge.build());
  }

  /// Adds an untyped metric. Unlike a counter, it keeps its exact name, without `_total`.
  public void untyped(String name, String help, Number value) {
    snapshots.metricSnapshot(
        UnknownSnapshot.builder()
            .name(name)
            .help(help)
            .dataPoint(UnknownDataPointSnapshot.builder().value(value.doubleValue()).build())
            .build());
  }

  /// Adds an untyped metric with one series per label value.
  public void untyped(String name, String help, String label, Map<String, Long> values) {
    UnknownSnapshot.Builder figure = UnknownSnapshot.builder().name(name).help(help);
    values.forEach(
        (labelled, value) ->
            figure.dataPoint(
                UnknownDataPointSnapshot.builder()
                    .labels(Labels.of(label, labelled))
                    .value(value.doubleValue())
                    .build()));
    snapshots.metricSnapshot(figure.build());
  }

  /// Adds a counter. Its name gets the suffix `_total`.
  public void counter(String name, String help, long value) {
    snapshots.metricSnapshot(
        CounterSnapshot.builder()
            .name(name)
            .help(help)
            .dataPoint(CounterDataPointSnapshot.builder().value((double) value).build())
            .build());
  }

  /// Adds a counter with one series per label value.
  public void counters(String name, String help, String label, Map<String, Long> values) {
    CounterSnapshot.Builder counter = CounterSnapshot.builder().name(name).help(help);
    values.forEach(
        (labelled, value) ->
            counter.dataPoint(
                CounterDataPointSnapshot.builder()
                    .labels(Labels.of(label, labelled))
                    .value(value.doubleValue())
                    .build()));
    snapshots.metricSnapshot(counter.build());
  }

  public MetricSnapshots build() {
    return snapshots.build();
  }
}
