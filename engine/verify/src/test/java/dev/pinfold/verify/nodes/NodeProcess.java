package dev.pinfold.verify.nodes;

import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.storage.StoreOptions;
import dev.pinfold.documents.transaction.EngineOptions;
import dev.pinfold.replication.MemberOptions;
import dev.pinfold.shards.NodeOptions;
import dev.pinfold.shards.ShardNode;
import dev.pinfold.shards.Volumes;
import dev.pinfold.shards.leader.Steering;
import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.plan.Policy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A node of [Nodes]. Its settings are properties of Java.
final class NodeProcess {
  private NodeProcess() {}

  public static void main(String[] arguments) throws InterruptedException {
    Path directory = Path.of(arguments[0]);
    String host = arguments[2];
    Node self =
        new Node(
            arguments[1],
            host,
            Integer.parseInt(arguments[3]),
            "",
            arguments[1],
            Long.getLong("capacity", 100L << 30),
            Nodes.COPIES_MAX,
            false,
            false);
    Policy policy =
        new Policy(
            Integer.getInteger("replicas", 3),
            Long.getLong("splitBytes", 1L << 30),
            5_000,
            2,
            100,
            0.05,
            Duration.ofSeconds(Long.getLong("pause", 0)),
            Duration.ofDays(1));
    ShardNode node =
        ShardNode.start(
            new NodeOptions(
                self,
                host,
                null,
                directory,
                Volumes.in(directory.resolve("copies")),
                DatabaseOptions.DEFAULT.with(
                    EngineOptions.DEFAULT.with(new StoreOptions(8 << 20, 4 << 20))),
                new MemberOptions.Tuning(
                    Duration.ofMillis(1_500),
                    16 << 20,
                    Duration.ofHours(1),
                    1 << 30,
                    Duration.ofDays(1),
                    1),
                new Steering(
                    List.of(arguments[4].split(",", -1)),
                    Integer.getInteger("shards"),
                    "",
                    policy,
                    Boolean.getBoolean("balances"),
                    Duration.ofSeconds(Long.getLong("lostAfter", 600)))));
    Runtime.getRuntime().addShutdownHook(new Thread(node::close));
    // It does not outlive a test that is killed.
    ProcessHandle.current().parent().orElseThrow().onExit().join();
    Runtime.getRuntime().halt(1);
  }
}
