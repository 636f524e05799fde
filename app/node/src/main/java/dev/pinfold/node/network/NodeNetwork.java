package dev.pinfold.node.network;

import dev.pinfold.base.PeriodicTask;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.http.admin.parts.NetworkCheck;
import dev.pinfold.node.config.CertificateFiles;
import dev.pinfold.node.config.NetworkConfig.Role;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.ReplicatedConfig;
import dev.pinfold.node.config.ShardsConfig;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.network.NetworkProbe.Sample;
import dev.pinfold.node.role.ServerProcess;
import dev.pinfold.replication.link.ClusterPort;
import dev.pinfold.replication.link.Dialer;
import dev.pinfold.replication.link.MutualTls;
import dev.pinfold.replication.link.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The networks of a cluster member or a shard node, for the life of the process. It owns the
/// node's listeners and samples the other nodes periodically.
///
/// Requests use a node's cluster address only while the last sample has reached that node there.
/// The address is therefore stored nowhere.
///
/// Thread-safe.
public final class NodeNetwork {
  private static final Logger LOG = LoggerFactory.getLogger(NodeNetwork.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /// The number of nodes that one round samples. A larger cluster takes several rounds.
  private static final int ROUND_NODES = 25;

  private final String name;
  private final ClusterPort port;
  private final NetworkProbe probe;
  private final NetworkAlerts alerts;
  private final PeriodicTask task =
      new PeriodicTask("network-probe", this::sampleRound, Duration.ofMinutes(1))
          .on(Thread.ofVirtual());

  /// The position at which the next round starts. Only the task uses it.
  private int next;

  /// Creates the listeners of a member or a shard node, without starting them.
  public NodeNetwork(ServerProcess process, Closing closing) {
    NodeConfig config = process.config();
    ReplicatedConfig member = config.replicated();
    ShardsConfig shards = config.shards();
    MutualTls tls = CertificateFiles.of(config).cluster();
    this.name = member != null ? member.name() : Objects.requireNonNull(shards).self().name();
    this.port =
        new ClusterPort(
            Objects.requireNonNull(config.clusterListen()).bound().socketAddress(), tls);
    closing.add("cluster port", port::close);
    config
        .network()
        .addresses()
        .forEach((role, address) ->
            port.addListener(
                "network." + role.word(),
                address.bound().socketAddress(),
                role == Role.CLUSTER ? Set.of(Topic.TENANT, Topic.PROBE) : Set.of(Topic.PROBE)));
    // With its own connections, a bandwidth test shares no flow control window with other traffic.
    Dialer dialer = new Dialer(name, NetworkProbe.SERVICE, tls == null ? null : tls.read());
    closing.add("network probes", dialer::close);
    this.probe =
        new NetworkProbe(
            name, config.network(), port.nodes(), dialer, new BandwidthProbe(election(config)));
    closing.add(
        "network service",
        port.links().add(List.of(NetworkProbe.SERVICE), () -> "", (_, link) -> probe.answer(link)));
    this.alerts = new NetworkAlerts(config.network());
    closing.add("network metrics", process.metrics().offer(alerts));
    closing.add("network monitor", task::close);
  }

  private static Duration election(NodeConfig config) {
    List<Duration> timeouts = new ArrayList<>();
    if (config.replicated() != null) {
      timeouts.add(config.replicated().tuning().election());
    }
    if (config.shards() != null) {
      timeouts.add(config.shards().tuning().election());
    }
    return Collections.min(timeouts);
  }

  public ClusterPort port() {
    return port;
  }

  public NetworkCheck check() {
    return probe;
  }

  List<Alert> alerts() {
    return alerts.firing();
  }

  /// Starts to listen and to sample.
  ///
  /// @throws dev.pinfold.base.ProblemException `cannot_listen`
  public void start() {
    port.start();
    task.start();
  }

  private Duration sampleRound() throws InterruptedException {
    SortedMap<String, String> nodes = port.nodes().addresses();
    nodes.remove(name);
    alerts.retain(nodes.keySet());
    next = next < nodes.size() ? next : 0;
    List<Thread> threads =
        nodes.entrySet().stream()
            .skip(next)
            .limit(ROUND_NODES)
            .map(node -> Thread.startVirtualThread(() -> sample(node.getKey(), node.getValue())))
            .toList();
    next += threads.size();
    for (Thread thread : threads) {
      thread.join();
    }
    return INTERVAL;
  }

  private void sample(String node, String address) {
    Map<Role, Sample> samples = probe.sample(node, address);
    Sample cluster = samples.get(Role.CLUSTER);
    String target = cluster == null || cluster.latency() == null ? address : cluster.address();
    if (!target.equals(port.nodes().target(address)) && !task.isStopped()) {
      port.nodes().route(address, target);
      LOG.info("requests for {} now use {}", node, target);
    }
    alerts.update(node, samples, System.nanoTime());
  }
}
