package dev.pinfold.node.metrics;

import dev.pinfold.cql.session.Health;
import dev.pinfold.cql.session.Observer;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.Unit;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Metrics of the ScyllaDB or Cassandra session.
/// Thread-safe.
public final class CqlMetrics implements Observer, MultiCollector {

  private static final double[] SECONDS = {
    0.000_5, 0.001, 0.002_5, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10
  };

  private final Supplier<Health> health;
  private final Histogram statements;
  private final Counter retries;
  private final Counter speculations;

  /// @param health called on each scrape; must not block
  CqlMetrics(PrometheusRegistry registry, Supplier<Health> health) {
    this.health = health;
    statements =
        Histogram.builder()
            .name("pinfold_cql_statement_seconds")
            .help("CQL statement latency in seconds, including retries and queueing.")
            .unit(Unit.SECONDS)
            .labelNames("operation", "table", "outcome")
            .classicOnly()
            .classicUpperBounds(SECONDS)
            .withoutExemplars()
            .register(registry);
    retries =
        Counter.builder()
            .name("pinfold_cql_retries_total")
            .help("CQL statements retried after a failure.")
            .labelNames("operation")
            .withoutExemplars()
            .register(registry);
    speculations =
        Counter.builder()
            .name("pinfold_cql_speculations_total")
            .help("Speculative executions started because the first CQL node was slow.")
            .labelNames("operation")
            .withoutExemplars()
            .register(registry);
    // Initialize the counters so that alerts can detect their first increment.
    for (Operation operation : Operation.values()) {
      retries.initLabelValues(word(operation));
      speculations.initLabelValues(word(operation));
    }
    registry.register(this);
  }

  @Override
  public void ended(
      Operation operation, String table, Outcome outcome, long nanos, int again, int speculated) {
    String word = word(operation);
    statements.labelValues(word, table, word(outcome)).observe(nanos / 1e9);
    if (again > 0) {
      retries.labelValues(word).inc(again);
    }
    if (speculated > 0) {
      speculations.labelValues(word).inc(speculated);
    }
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  @Override
  public MetricSnapshots collect() {
    Health now = health.get();
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.gauge("pinfold_cql_in_flight", "CQL statements in flight.", now.inFlight());
    scrape.gauge(
        "pinfold_cql_waiting",
        "CQL statements queued because the in-flight limit is reached.",
        now.waiting());
    scrape.gauge("pinfold_cql_prepared", "Number of prepared CQL statements.", now.prepared());
    scrape.gauge(
        "pinfold_cql_breaker_open",
        "1 while the circuit breaker is open because the CQL database is not responding.",
        now.breakerOpen() ? 1 : 0);
    scrape.untyped(
        "pinfold_cql_breaker_openings",
        "Times the CQL circuit breaker has opened since startup.",
        now.breakerOpenings());
    Map<String, Integer> up = new TreeMap<>();
    Map<String, Integer> connections = new TreeMap<>();
    for (Health.NodeHealth node : now.nodes()) {
      if (node.local()) {
        up.put(node.address(), node.up() ? 1 : 0);
        connections.put(node.address(), node.connections());
      }
    }
    scrape.gauges(
        "pinfold_cql_node_up",
        "1 if the CQL node in the local data centre is up, otherwise 0.",
        "node",
        up);
    scrape.gauges("pinfold_cql_connections", "Open connections per CQL node.", "node", connections);
    return scrape.build();
  }
}
