package dev.pinfold.shards;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.link.ClusterPort;
import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.router.Router;
import dev.pinfold.shards.wire.Caller;
import dev.pinfold.shards.wire.Connections;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Sends the messages of releases before 1.0.0, which omit the flags of later ones.
class OutdatedNodesTest {
  private static final String HOST = "127.0.0.1";
  private static final String ADDRESS = HOST + ":" + TestNode.PORT;

  private final ShardMap map = new ShardMap();

  @Test
  void outdatedNode_joiningOrLeading_isRejectedWithTheUpgradeStep(@TempDir Path directory)
      throws IOException {
    try (Connections connections = connections();
        TestNode node = new TestNode(directory, 1);
        Cluster cluster = node.connect()) {
      connections.discover(ADDRESS).forEach(map::apply);
      Node old = new Node("old", HOST, TestNode.PORT + 1, "", "old", 1L << 30, 8, false, false);
      Request join = new Request.Propose(new Event.Join(old), 0, null);
      assertRejected("old", () -> connections.ask(ADDRESS, join, Reply.Amended.class));
      Request beat = new Request.Heartbeat("n0", 0, List.of(), Map.of(), 0, true, null);
      assertRejected("n0", () -> connections.ask(ADDRESS, beat, Reply.HeartbeatAck.class));
      assertEquals(1, cluster.overview(0, 10).nodes().size());

      node.stop();
      try (ClusterPort port =
              new ClusterPort(
                  new InetSocketAddress(InetAddress.ofLiteral(HOST), TestNode.PORT), null);
          Connections toOutdated = connections()) {
        serveAsOutdatedLeader(port);
        Router router = new Router(map, toOutdated, Cluster.TIMEOUT);
        assertRejected(ADDRESS, () -> router.amendWithRetry(null));
      }
    }
  }

  private Connections connections() {
    return new Connections("test", null, () -> map.header().cluster());
  }

  private void serveAsOutdatedLeader(ClusterPort port) {
    Runnable _ =
        port.links()
            .add(
                List.of(Connections.SERVICE),
                () -> map.header().cluster(),
                (_, link) -> {
                  Caller caller = new Caller(link);
                  while (caller.next(Duration.ofMinutes(1)) instanceof Request.Probe) {
                    caller.reply(new Reply.Probed(true, List.of(), null, null));
                  }
                });
    port.start();
  }

  private static void assertRejected(String node, Executable request) {
    ProblemException e = assertThrows(ProblemException.class, request);
    assertEquals("upgrade_incomplete", e.problem().code());
    assertTrue(
        e.getMessage().contains(node + " runs a release before 1.0.0: upgrade all nodes to 1.0.0"),
        e::getMessage);
  }
}
