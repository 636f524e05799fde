package dev.pinfold.shards.router;

import dev.pinfold.shards.map.CollectionInfo;
import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.plan.Overview;
import dev.pinfold.shards.wire.Connections;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Asks the nodes directly for their release and their active users.
record NodeSurvey(Router router) {
  /// The empty collection that marks isolation as enabled. It reaches all nodes with the map.
  static final String ISOLATION = ShardedDatabase.INTERNAL + "isolation";

  private static final Duration USERS_TIMEOUT = Duration.ofSeconds(2);

  private boolean isUpgraded(Node node) {
    Request probe = new Request.Probe(Shard.DIRECTORY, router.map().epoch());
    return router.ask(node, probe, Reply.Probed.class).isolatesShards() != null;
  }

  /// See [dev.pinfold.documents.ShardIsolation#negotiateIsolation].
  void negotiateIsolation(BooleanSupplier ready) {
    // The shards exist only once all initial nodes are in the map.
    router.retry(() -> router.route(0));
    List<Node> nodes = router.map().nodes();
    Map<String, Boolean> upgraded = router.askNodes(nodes, Connections.TIMEOUT, this::isUpgraded);
    CollectionInfo marker = router.map().listing(ISOLATION);
    if (upgraded.containsValue(false)) {
      if (marker != null) {
        router.amendWithRetry(new Event.DropCollection(marker.number()));
      }
    } else if (marker == null && upgraded.size() == nodes.size() && ready.getAsBoolean()) {
      router.amendWithRetry(new Event.CreateCollection(ISOLATION));
    }
  }

  /// Returns the active users of the shards in an overview, by shard id. Omits the shards whose
  /// leader does not respond or runs an earlier release.
  Map<Integer, Long> activeUsers(Overview overview) {
    Set<String> leaders =
        overview.shards().stream()
            .flatMap(shard -> Stream.ofNullable(shard.leader()))
            .collect(Collectors.toSet());
    List<Node> nodes =
        overview.nodes().stream()
            .filter(seen -> seen.up() && leaders.contains(seen.node().name()))
            .map(Overview.NodeSeen::node)
            .toList();
    Map<Integer, Long> users = new HashMap<>();
    router.askNodes(nodes, USERS_TIMEOUT, this::activeUsers).values().forEach(users::putAll);
    return users;
  }

  private Map<Integer, Long> activeUsers(Node node) {
    return isUpgraded(node)
        ? router.ask(node, new Request.CountUsers(), Reply.ActiveUsers.class).byShard()
        : Map.of();
  }
}
