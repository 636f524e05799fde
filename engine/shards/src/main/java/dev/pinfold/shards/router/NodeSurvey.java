package dev.pinfold.shards.router;

import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.plan.Overview;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Asks the nodes directly for their active users.
record NodeSurvey(Router router) {
  private static final Duration USERS_TIMEOUT = Duration.ofSeconds(2);

  /// Returns the active users of the shards in an overview, by shard id. Omits the shards whose
  /// leader does not respond.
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
    return router.ask(node, new Request.CountUsers(), Reply.ActiveUsers.class).byShard();
  }
}
