package dev.pinfold.cql.session;

import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.metadata.NodeStateListenerBase;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Logs when database nodes go down and come back up.
final class NodeLog extends NodeStateListenerBase {

  private static final Logger LOG = System.getLogger(NodeLog.class.getName());

  private final Set<Node> down = ConcurrentHashMap.newKeySet();

  @Override
  public void onDown(Node node) {
    if (down.add(node)) {
      LOG.log(Level.WARNING, "database node is down: {0}", DriverCql.address(node));
    }
  }

  @Override
  public void onUp(Node node) {
    if (down.remove(node)) {
      LOG.log(Level.INFO, "database node is up again: {0}", DriverCql.address(node));
    }
  }

  @Override
  public void onRemove(Node node) {
    down.remove(node);
  }

  /// It holds nothing.
  @Override
  public void close() {}
}
