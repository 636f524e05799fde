package dev.pinfold.shards;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.storage.StoreOptions;
import dev.pinfold.documents.transaction.EngineOptions;
import dev.pinfold.replication.MemberOptions;
import dev.pinfold.shards.leader.Steering;
import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.plan.Overview;
import dev.pinfold.shards.plan.Policy;
import dev.pinfold.shards.router.Bootstrap;
import dev.pinfold.shards.router.InitialRestore;
import dev.pinfold.systems.Poll;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// A one-node cluster in this process, with real Raft logs, databases and connections.
///
/// The ports are fixed because a stored shard map contains them. Test runs on the same machine take
/// turns: each binds the port below the node's for as long as its node runs.
final class TestNode implements AutoCloseable {
  static final int PORT = 9741;
  private static final Node SELF =
      new Node("n0", "127.0.0.1", PORT, "", "n0", 100L << 30, 8, false, false);

  /// Ends a test that hangs. No passing test depends on it.
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  private final ServerSocket portLock;
  private final ShardNode node;

  /// @param shards the number of initial shards, if the directory is empty
  TestNode(Path directory, int shards) throws IOException {
    this(directory, shards, InitialRestore.NONE);
  }

  TestNode(Path directory, int shards, InitialRestore initial) throws IOException {
    portLock = lockPorts();
    try {
      node =
          ShardNode.start(
              options(directory, shards),
              () -> List.of(SELF.address()),
              null,
              () -> new Bootstrap(initial, null));
    } catch (RuntimeException e) {
      portLock.close();
      throw e;
    }
  }

  private static ServerSocket lockPorts() throws IOException {
    for (long start = System.nanoTime(); ; LockSupport.parkNanos(100_000_000)) {
      try {
        return new ServerSocket(PORT - 1, 1, InetAddress.getLoopbackAddress());
      } catch (BindException e) {
        if (System.nanoTime() - start > TIMEOUT.toNanos()) {
          throw e;
        }
      }
    }
  }

  private static NodeOptions options(Path directory, int shards) {
    return new NodeOptions(
        SELF,
        SELF.host(),
        null,
        directory,
        Volumes.in(directory.resolve("copies")),
        DatabaseOptions.DEFAULT.with(
            EngineOptions.DEFAULT.with(new StoreOptions(8 << 20, 4 << 20))),
        new MemberOptions.Tuning(
            Duration.ofMillis(1_500), 1 << 20, Duration.ofHours(1), 1 << 30, Duration.ofDays(1), 1),
        new Steering(
            List.of(SELF.address()),
            shards,
            "",
            new Policy(1, 1L << 30, 5_000, 2, 100, 0.05, Duration.ZERO, Duration.ofDays(1)),
            false,
            Duration.ofMinutes(10)));
  }

  /// Waits until the node is ready, and connects to it as a client.
  Cluster connect() {
    await("the node is ready", () -> node.unready() == null);
    return Cluster.connect(List.of(SELF.address()), null);
  }

  /// Waits until the node is ready, and returns the database that its own server would use.
  Database database() {
    await("the node is ready", () -> node.unready() == null);
    return node.cluster().database();
  }

  /// Returns the node's own client once the shards exist, whether or not they serve.
  Cluster cluster() {
    await("the shards exist", node::hasBegun);
    return node.cluster();
  }

  String unready() {
    return node.unready();
  }

  ShardNode.Status status() {
    return node.status();
  }

  /// Waits until the cluster has the given number of shards and no transfer is in progress.
  void awaitShards(int count) {
    await(
        "the cluster has " + count + " idle shards",
        () -> {
          Overview now = node.cluster().overview(0, Integer.MAX_VALUE);
          return now.allShards() == count && now.underWay() == 0;
        });
  }

  void await(String what, BooleanSupplier condition) {
    Poll.every(50, TIMEOUT).until(() -> what + ": " + node.status(), condition::getAsBoolean);
  }

  /// Stops the node, and keeps its ports reserved.
  void stop() {
    node.close();
  }

  @Override
  public void close() throws IOException {
    try (portLock) {
      node.close();
    }
  }
}
