package dev.pinfold.cql.schema;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.loadbalancing.NodeDistance;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.metadata.NodeState;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.Problem.Kind;
import dev.pinfold.base.ProblemException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The state of the cluster, which is the input of a schema plan.
///
/// @param nodes the number of nodes by data centre
/// @param localDataCentre the data centre in use
/// @param engine the engine of the node that coordinates schema changes
/// @param keyspace the keyspace's state, or null if it does not exist
record Situation(
    Map<String, Integer> nodes,
    String localDataCentre,
    Engine engine,
    @Nullable KeyspaceState keyspace) {

  Situation {
    nodes = Collections.unmodifiableMap(new TreeMap<>(nodes));
  }

  static Situation read(CqlSession session, String keyspace) {
    Map<String, Integer> nodes = new TreeMap<>();
    for (Node node : session.getMetadata().getNodes().values()) {
      nodes.merge(dataCentre(node), 1, Integer::sum);
    }
    Node node = leader(session);
    return new Situation(
        nodes, dataCentre(node), Engine.of(session, node), KeyspaceState.read(session, keyspace));
  }

  /// The reachable nodes of the local data centre.
  static List<Node> local(CqlSession session) {
    return session.getMetadata().getNodes().values().stream()
        .filter(Situation::isLocal)
        .filter(node -> node.getState() != NodeState.DOWN)
        .filter(node -> node.getState() != NodeState.FORCED_DOWN)
        .sorted(Comparator.comparing(node -> String.valueOf(node.getHostId())))
        .toList();
  }

  static boolean isLocal(Node node) {
    return node.getDistance() == NodeDistance.LOCAL;
  }

  /// The node for all schema changes: the same choice for everyone. Up to version 5.0 of Cassandra
  /// only a single node prevents the double creation of a table.
  static Node leader(CqlSession session) {
    List<Node> local = local(session);
    if (local.isEmpty()) {
      throw noNodeResponds();
    }

    return local.getFirst();
  }

  static ProblemException noNodeResponds() {
    return new ProblemException(
        Problem.of(
            Kind.UNAVAILABLE,
            ErrorCodes.STORE_UNAVAILABLE,
            "No node in the local data centre responds: retry later."));
  }

  static String dataCentre(Node node) {
    return Objects.requireNonNullElse(node.getDatacenter(), "");
  }
}
