package dev.pinfold.cql.schema;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.metadata.NodeState;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.Problem.Kind;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.session.CqlSessions;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/// Checks that all nodes agree on the schema version.
///
/// It queries each reachable node directly. The driver's own check asks one node about the others,
/// and that view is stale shortly after a change made through another node.
public final class Agreement {

  private static final Duration LONGEST = Duration.ofMinutes(1);

  /// The schema version covers all keyspaces, so other applications can change it at any time.
  private static final Duration SPREAD = Duration.ofSeconds(20);

  private static final Duration PAUSE = Duration.ofMillis(50);

  private Agreement() {}

  /// Waits for agreement.
  ///
  /// @throws ProblemException `schema_disagreement`
  public static void await(CqlSession session) {
    Map<String, UUID> others = othersAfter(LONGEST, session);
    if (!others.isEmpty()) {
      throw new ProblemException(
          Problem.of(
                  Kind.UNAVAILABLE,
                  ErrorCodes.SCHEMA_DISAGREEMENT,
                  "The database nodes disagree on the schema: run \"nodetool"
                      + " describecluster\", restart those that differ, and run the command"
                      + " again.")
              .with("differing", others));
    }
  }

  /// Returns whether all nodes agree, once a change in progress has had time to spread.
  static boolean holds(CqlSession session) {
    return othersAfter(SPREAD, session).isEmpty();
  }

  /// Waits for agreement, and returns the nodes that still differ at the timeout.
  private static Map<String, UUID> othersAfter(Duration timeout, CqlSession session) {
    long deadline = System.nanoTime() + timeout.toNanos();
    Map<String, UUID> others = others(session);
    while (!others.isEmpty() && System.nanoTime() - deadline <= 0) {
      Pause.of(PAUSE);
      others = others(session);
    }
    return others;
  }

  /// Nodes with another schema than the leader, the node for schema changes.
  private static Map<String, UUID> others(CqlSession session) {
    Node leader = Situation.leader(session);
    UUID wanted = own(session, leader);
    Map<String, UUID> others = new TreeMap<>();
    for (Node node : Situation.local(session)) {
      try {
        UUID version = own(session, node);
        if (!version.equals(wanted)) {
          others.put(String.valueOf(node.getEndPoint()), version);
        }
      } catch (ProblemException e) {
        if (node.getState() == NodeState.UP) {
          throw e;
        }
        // The node has just gone.
      }
    }
    // Nodes of other data centres, through the leader.
    for (Row row :
        CqlSessions.execute(
            session,
            SimpleStatement.newInstance("SELECT host_id, schema_version FROM system.peers")
                .setNode(leader))) {
      UUID host = row.getUuid(0);
      UUID version = row.getUuid(1);
      Node node = host == null ? null : session.getMetadata().getNodes().get(host);
      if (node != null
          && node.getState() == NodeState.UP
          && version != null
          && !Situation.isLocal(node)
          && !version.equals(wanted)) {
        others.put(String.valueOf(node.getEndPoint()), version);
      }
    }
    return others;
  }

  private static UUID own(CqlSession session, Node node) {
    Row row =
        CqlSessions.execute(
                session,
                SimpleStatement.newInstance("SELECT schema_version FROM system.local")
                    .setNode(node))
            .one();
    UUID version = row == null ? null : row.getUuid(0);
    return version == null ? new UUID(0, 0) : version;
  }
}
