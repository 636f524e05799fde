package dev.pinfold.acceptance.daemons;

import static dev.pinfold.acceptance.fixtures.AgentProcess.FAST_REPAIR;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ReleasedBuild;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Damages hosts during their outages, and judges the result by the daemons' blocks.
@Tag("daemons")
class ConfirmedReplicasTest {

  private static final byte[] CONTENT = "several blocks ".repeat(40_000).getBytes(UTF_8);

  @TempDir Path directory;
  @AutoClose private IpfsHost one;
  @AutoClose private IpfsHost two;
  @AutoClose private RpcRecorder rpcOfTwo;

  /// The pins of `one` at the moment when the agent of `two` first asks its daemon to unpin.
  private final CompletableFuture<Set<String>> keptAtUnpin = new CompletableFuture<>();

  @BeforeEach
  void startDaemons() throws Exception {
    one = IpfsHost.start("confirmed-one");
    two = IpfsHost.start("confirmed-two");
    rpcOfTwo =
        RpcRecorder.before(
            two.daemon().api(),
            command -> {
              if (command.equals("pin/rm")) {
                keptAtUnpin.complete(one.held());
              }
            });
  }

  /// With this heartbeat interval, the server notices no outage and receives no sync before it.
  private ServerProcess serve() throws Exception {
    return ServerProcess.start("confirmed", directory.resolve("data"), "--set", "heartbeat=5m");
  }

  private String pinOnBoth(ServerProcess server, String... agentOptions) throws Exception {
    one.join(server, agentOptions);
    two.join(server, rpcOfTwo.api(), agentOptions);
    String cid = one.add(CONTENT);
    two.add(CONTENT);
    Pinset pinset = Pinset.of(server);
    pinset.pin(cid, "replication", "2");
    pinset.awaitStatus(one.id(), cid, "pinned");
    pinset.awaitStatus(two.id(), cid, "pinned");
    return cid;
  }

  private void keepOnlyOnOne(ServerProcess server, String cid) throws Exception {
    Pinset.of(server).pin(cid, "replication", "1", "user-allocations", one.id());
  }

  /// Waits until `two` unpins, and checks that `one` has the content without it. A pin that
  /// is missing from the daemon's list proves no unpin: Kubo omits a pin while it is added again.
  private void assertReleaseLosesNothing(String cid) throws Exception {
    Await.until("the surplus replica is unpinned", () -> keptAtUnpin.isDone() && !two.holds(cid));
    two.daemon().kill();
    assertEquals(Set.of(cid), keptAtUnpin.get());
    assertTrue(one.holds(cid));
    assertArrayEquals(CONTENT, one.daemon().pipe(new byte[0], "cat", "--offline", cid));
  }

  @Test
  void release_keeperLostAnUnsyncedBlock_waitsForTheRepair() throws Exception {
    try (ServerProcess server = serve()) {
      String cid = pinOnBoth(server);
      one.agent().kill();
      Files.delete(one.blockFile(one.daemon().run("refs", cid).lines().findFirst().orElseThrow()));
      one.daemon().restart();
      keepOnlyOnOne(server, cid);
      one.daemon().connect(two.daemon());
      one.agent().restart();
      assertReleaseLosesNothing(cid);
    }
  }

  @Test
  void release_keeperHasASilentlyCorruptLeaf_keepsAnIntactCopy() throws Exception {
    try (ServerProcess server = serve()) {
      String cid = pinOnBoth(server, FAST_REPAIR);
      one.corrupt(one.daemon().run("refs", cid).lines().findFirst().orElseThrow());
      one.daemon().connect(two.daemon());
      keepOnlyOnOne(server, cid);
      Await.until("one replica is unpinned", () -> !one.holds(cid) || !two.holds(cid));
      IpfsHost keeper = one.holds(cid) ? one : two;
      assertTrue(keeper.holds(cid));
      assertArrayEquals(CONTENT, keeper.daemon().pipe(new byte[0], "cat", "--offline", cid));
    }
  }

  @Test
  void release_keeperHasAReleasedAgentAndLostItsPin_waitsForTheFetch() throws Exception {
    try (ServerProcess server = serve()) {
      String cid = pinOnBoth(server);
      one.agent().kill();
      one.unpin(cid);
      one.daemon().run("repo", "gc");
      keepOnlyOnOne(server, cid);
      one.daemon().connect(two.daemon());
      two.agent().restart(ReleasedBuild.R_9653F685);
      one.agent().restart(ReleasedBuild.R_9653F685);
      assertReleaseLosesNothing(cid);
    }
  }
}
