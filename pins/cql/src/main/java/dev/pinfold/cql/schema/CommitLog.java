package dev.pinfold.cql.schema;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.metadata.Node;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import java.util.Comparator;

/// The acknowledged writes that the commit log of a database node can lose in a crash, from the
/// safest setting to the least safe one.
public enum CommitLog {
  SYNCED,

  /// ScyllaDB's default, which syncs only conditional writes before it acknowledges them.
  LOSES_PLAIN_WRITES,

  /// Cassandra's default.
  LOSES_ANY_WRITE;

  /// Returns the least safe setting of the reachable local nodes. A node whose setting the user may
  /// not read is assumed to have the default.
  public static CommitLog of(CqlSession session) {
    return Situation.local(session).stream()
        .filter(node -> node.getOpenConnections() > 0)
        .map(node -> of(session, node))
        .max(Comparator.naturalOrder())
        .orElseThrow(Situation::noNodeResponds);
  }

  private static CommitLog of(CqlSession session, Node node) {
    Engine engine = Engine.of(session, node);
    try {
      if (!"periodic".equals(engine.setting(session, node, "commitlog_sync"))) {
        return SYNCED;
      }
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.STORE_DENIED)) {
        throw e;
      }
    }
    return engine.product() == Engine.Product.SCYLLA ? LOSES_PLAIN_WRITES : LOSES_ANY_WRITE;
  }
}
