package dev.pinfold.node;

import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.listen.Listener;
import dev.pinfold.node.role.Leader;
import dev.pinfold.node.role.ServerProcess;
import java.util.List;
import java.util.function.Function;

/// A standalone server without sockets.
public record TestNode(ServerProcess process, Leader leader, Closing closing)
    implements AutoCloseable {

  public static TestNode start(NodeConfig config) {
    return start(config, _ -> List.of());
  }

  static TestNode start(NodeConfig config, Function<Leader, List<Listener>> listeners) {
    return Closing.orClosed(
        closing -> {
          ServerProcess process = ServerProcess.start(config, closing);
          return new TestNode(
              process, Standalone.start(process, listeners, closing).leader(), closing);
        });
  }

  @Override
  public void close() {
    closing.run();
  }
}
