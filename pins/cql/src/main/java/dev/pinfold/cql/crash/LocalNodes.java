package dev.pinfold.cql.crash;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.loadbalancing.NodeDistance;
import com.datastax.oss.driver.api.core.metadata.Node;
import dev.pinfold.cql.session.CqlSessions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// The database nodes of the local data center.
record LocalNodes(CqlSession session) {
  /// Start times have whole seconds, and a node's clock may differ by one second.
  private static final Duration PRECISION = Duration.ofSeconds(2);

  /// The start times of the nodes at one point in time.
  ///
  /// @param started the latest possible start time of each reachable node
  record Starts(List<Instant> started, int unreachable, int quorum) {
    /// Returns whether a quorum may have crashed since a point in time, and a part of it is back.
    boolean hasRestartedSince(Instant time) {
      long restarted = started.stream().filter(start -> start.isAfter(time)).count();
      return restarted > 0 && restarted + unreachable >= quorum;
    }

    /// Returns `now`, or a slightly later time if a node has only just started.
    Instant afterAll(Instant now) {
      return started.stream().reduce(now, (one, other) -> one.isAfter(other) ? one : other);
    }
  }

  List<Node> all() {
    return session.getMetadata().getNodes().values().stream()
        .filter(node -> node.getDistance() == NodeDistance.LOCAL)
        .toList();
  }

  /// Returns the fewest local nodes that acknowledge a write.
  int quorum() {
    String replicas =
        session
            .getKeyspace()
            .flatMap(session.getMetadata()::getKeyspace)
            .flatMap(keyspace ->
                all().stream()
                    .findAny()
                    .map(Node::getDatacenter)
                    .map(keyspace.getReplication()::get))
            .orElse("1");
    return Integer.parseInt(replicas) / 2 + 1;
  }

  /// Asks each reachable node for its start time.
  Starts starts() {
    List<Node> nodes = all();
    List<Instant> started = new ArrayList<>();
    for (Node node : nodes) {
      if (node.getOpenConnections() > 0) {
        SimpleStatement query =
            SimpleStatement.newInstance(
                "SELECT gossip_generation FROM system.local WHERE key = 'local'");
        Row row = Objects.requireNonNull(CqlSessions.execute(session, query.setNode(node)).one());
        started.add(Instant.ofEpochSecond(row.getInt(0)).plus(PRECISION));
      }
    }
    if (started.isEmpty()) {
      throw CrashSafeCql.unavailable("no node is connected");
    }
    return new Starts(started, nodes.size() - started.size(), quorum());
  }
}
