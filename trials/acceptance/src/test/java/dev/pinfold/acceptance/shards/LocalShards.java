package dev.pinfold.acceptance.shards;

import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.storage.StoreOptions;
import dev.pinfold.documents.transaction.EngineOptions;
import dev.pinfold.replication.MemberOptions;
import dev.pinfold.shards.Cluster;
import dev.pinfold.shards.NodeOptions;
import dev.pinfold.shards.ShardNode;
import dev.pinfold.shards.Volumes;
import dev.pinfold.shards.leader.Steering;
import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.plan.Policy;
import dev.pinfold.shards.router.Bootstrap;
import dev.pinfold.shards.router.Router;
import dev.pinfold.shards.wire.Connections;
import dev.pinfold.systems.Poll;
import dev.pinfold.systems.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Three shard nodes in this process. Node 0 has only the directory. Nodes 1 and 2 each have the
/// only replica of one shard, so stopping either makes exactly that shard unavailable.
final class LocalShards implements AutoCloseable {
  /// Ends a test that hangs. No passing test depends on it.
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final Path directory;
  private final boolean regions;
  private final Bootstrap bootstrap;
  private final int firstPort = Ports.range(30);
  private final ShardNode[] nodes = new ShardNode[3];
  private final ShardMap map = new ShardMap();
  private final Connections connections =
      new Connections("test", null, () -> map.header().cluster());

  LocalShards(Path directory) {
    this(directory, false, Bootstrap.EMPTY);
  }

  /// Starts nodes that are each the region `rN`. Any of them can have shards.
  static LocalShards inRegions(Path directory, Bootstrap bootstrap) {
    return new LocalShards(directory, true, bootstrap);
  }

  private LocalShards(Path directory, boolean regions, Bootstrap bootstrap) {
    this.regions = regions;
    this.bootstrap = bootstrap;
    this.directory = directory;
    IntStream.range(0, nodes.length).forEach(this::start);
    await("the nodes are ready", () -> Stream.of(nodes).allMatch(node -> node.unready() == null));
    connections.discover(node(0).address()).forEach(map::apply);
  }

  private Node node(int n) {
    return new Node(
        "n" + n,
        "127.0.0.1",
        firstPort + 10 * n,
        regions ? "r" + n : "",
        "n" + n,
        100L << 30,
        n == 0 && !regions ? 1 : 8,
        false,
        false);
  }

  void start(int n) {
    Path home = directory.resolve("n" + n);
    NodeOptions options =
        new NodeOptions(
            node(n),
            "127.0.0.1",
            null,
            home,
            Volumes.in(home.resolve("copies")),
            DatabaseOptions.DEFAULT.with(
                EngineOptions.DEFAULT.with(new StoreOptions(8 << 20, 4 << 20))),
            new MemberOptions.Tuning(
                Duration.ofMillis(1_500),
                1 << 20,
                Duration.ofHours(1),
                1 << 30,
                Duration.ofDays(1),
                1),
            new Steering(
                List.of(node(0).address(), node(1).address(), node(2).address()),
                2,
                "",
                new Policy(1, 1L << 30, 5_000, 2, 100, 0.05, Duration.ZERO, Duration.ofDays(1)),
                false,
                Duration.ofHours(1)));
    nodes[n] = ShardNode.start(options, options.steering()::founders, null, () -> bootstrap);
  }

  void stop(int n) {
    nodes[n].close();
    nodes[n] = null;
  }

  ShardNode shardNode(int n) {
    return nodes[n];
  }

  /// Connects a new client, which has no cached state.
  Cluster connect() {
    return Cluster.connect(List.of(node(0).address()), null);
  }

  /// Returns a router for requests that the public API cannot send.
  Router router(Duration timeout) {
    Router router = new Router(map, connections, timeout);
    router.amendWithRetry(null);
    return router;
  }

  Connections connections() {
    return connections;
  }

  String address(int n) {
    return node(n).address();
  }

  /// Returns the shard that a node had when it started.
  Shard shardOn(int n) {
    return map.shardsOn("n" + n).stream()
        .filter(shard -> shard.id() != Shard.DIRECTORY)
        .findFirst()
        .orElseThrow();
  }

  boolean isOn(int n, String id) {
    return shardOn(n).slots().has(map.slot(id));
  }

  /// Returns hash tags whose documents are on a node.
  Stream<String> tagsOn(int n) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> "{user:" + i + "}")
        .filter(tag -> isOn(n, tag));
  }

  static void await(String what, Callable<Boolean> condition) {
    Poll.every(100, TIMEOUT).until(what, condition);
  }

  @Override
  public void close() {
    connections.close();
    for (int n = nodes.length - 1; n >= 0; n--) {
      if (nodes[n] != null) {
        stop(n);
      }
    }
  }
}
