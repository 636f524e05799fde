package dev.pinfold.node;

import dev.pinfold.base.Problem;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.log.LineFile;
import java.net.InetSocketAddress;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A node with its listeners, for as long as its server runs.
record SingleNode(Node node, ApiListeners listeners) implements Deployment {

  static SingleNode start(NodeConfig config, @Nullable LineFile access, Closing closing) {
    ApiListeners listeners = new ApiListeners(access, new Apis.Budgets(), closing);
    Node node = Node.start(config, listeners);
    closing.add("node", node::close);
    return new SingleNode(node, listeners);
  }

  @Override
  public NodeParts parts() {
    return node.parts();
  }

  @Override
  public Readiness readiness() {
    return parts().readiness();
  }

  @Override
  public Map<String, InetSocketAddress> addresses() {
    return node.addresses();
  }

  @Override
  public void take(NodeConfig changed) {
    Node.ownersOf(changed.cluster()).forEach(parts().services().owners()::ensure);
    listeners.admit(changed);
    node.renewCertificates();
  }

  @Override
  public @Nullable Problem failure() {
    return node.failure();
  }
}
