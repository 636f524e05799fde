package dev.pinfold.node.network;

import dev.pinfold.http.admin.Alert;
import dev.pinfold.node.config.NetworkConfig;
import dev.pinfold.node.config.NetworkConfig.Role;
import dev.pinfold.node.metrics.ScrapeBuilder;
import dev.pinfold.node.network.NetworkProbe.Sample;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Turns the latest samples into metrics, and into alerts if a fault lasts. A node that is down
/// raises no alert here, because the alerts of members and shards report it.
///
/// Thread-safe.
final class NetworkAlerts implements MultiCollector {
  private static final Logger LOG = LoggerFactory.getLogger(NetworkAlerts.class);
  private static final String SOURCE = "network";
  private static final String LATENCY = "latency";
  private static final String UNREACHABLE = "unreachable";

  /// @param faultySince the time of the first of the consecutive faulty samples, or null
  private record State(Sample sample, @Nullable Long faultySince, @Nullable Alert alert) {}

  private final NetworkConfig config;
  private final Map<String, Map<Role, State>> nodes = new TreeMap<>();

  NetworkAlerts(NetworkConfig config) {
    this.config = config;
  }

  /// Replaces the samples of a node.
  ///
  /// @param nanos the time on a monotonic clock
  synchronized void update(String node, Map<Role, Sample> samples, long nanos) {
    Map<Role, State> before = nodes.getOrDefault(node, Map.of());
    Map<Role, State> after = new EnumMap<>(Role.class);
    samples.forEach(
        (role, sample) -> after.put(role, next(node, role, before.get(role), sample, nanos)));
    nodes.put(node, after);
  }

  private State next(String node, Role role, @Nullable State before, Sample sample, long nanos) {
    Duration latency = sample.latency();
    Duration limit = config.expectation(role).latencyMax();
    if (latency == null ? role == Role.REPLICATION : latency.compareTo(limit) <= 0) {
      return new State(sample, null, null);
    }
    long since = before == null || before.faultySince() == null ? nanos : before.faultySince();
    if (nanos - since < config.alertAfter().toNanos()) {
      return new State(sample, since, null);
    }
    String path = node + " (" + sample.address() + ") on the " + role.word() + " network";
    Alert alert =
        latency == null
            ? new Alert(SOURCE, UNREACHABLE, node, "cannot reach " + path + ": " + sample.failure())
            : new Alert(
                SOURCE,
                LATENCY,
                node,
                "the round-trip time to " + path + " exceeds " + limit.toMillis() + " ms");
    if (before == null || before.alert() == null) {
      LOG.warn("{}", alert.message());
    }
    return new State(sample, since, alert);
  }

  /// Forgets the nodes that have left the cluster.
  synchronized void retain(Set<String> names) {
    nodes.keySet().retainAll(names);
  }

  synchronized List<Alert> firing() {
    return nodes.values().stream()
        .flatMap(states -> states.values().stream())
        .flatMap(state -> Stream.ofNullable(state.alert()))
        .toList();
  }

  @Override
  public synchronized MetricSnapshots collect() {
    Map<String, Double> highest = new HashMap<>();
    for (Map<Role, State> states : nodes.values()) {
      states.forEach(
          (role, state) -> {
            Duration latency = state.sample().latency();
            if (latency != null) {
              highest.merge(role.word(), latency.toNanos() / 1e9, Math::max);
            }
          });
    }
    Map<String, Integer> alerts = new HashMap<>(Map.of(LATENCY, 0, UNREACHABLE, 0));
    firing().forEach(alert -> alerts.put(alert.name(), 1));
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.gauges(
        "pinfold_network_latency_seconds",
        "Highest round-trip time from this node to another node, in seconds.",
        "network",
        highest);
    scrape.gauges(
        "pinfold_network_alert",
        "1 while the network alert is firing on this node, otherwise 0.",
        "alert",
        alerts);
    return scrape.build();
  }
}
