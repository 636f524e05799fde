package dev.pinfold.node;

import dev.pinfold.base.Problem;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.documents.DocumentsListener;
import dev.pinfold.node.log.LineFile;
import java.net.InetSocketAddress;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A standalone node and its listeners, which run for the life of the server.
record SingleNode(Node node, ApiListeners listeners, @Nullable DocumentsListener documents)
    implements Deployment {

  static SingleNode start(NodeConfig config, @Nullable LineFile access, Closing closing) {
    ApiListeners listeners = new ApiListeners(access, new Apis.Budgets(), closing);
    Node node = Node.start(config, listeners);
    closing.add("node", node::close);
    DocumentsListener documents = null;
    if (config.mongodb().enabled()) {
      documents = new DocumentsListener(config, node.parts().services(), node.parts().shards());
      closing.add("documents", documents::close);
      node.parts().readiness().check("documents", documents::failure);
    }
    return new SingleNode(node, listeners, documents);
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
    if (documents != null) {
      documents.take(changed);
    }
  }

  @Override
  public @Nullable Problem failure() {
    return node.failure();
  }
}
