package dev.pinfold.acceptance.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ReleasedBuild;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs agents of release 1.0.0 with the current server, and judges by their daemons.
@Tag("daemons")
class ReleasedAgentTest {
  private static final byte[] CONTENT = "several blocks ".repeat(40_000).getBytes(UTF_8);

  @TempDir Path data;

  @Test
  void agentsOfVersion1_pinUnpinAndDrain_butCollectOnlyAfterTheUpgrade() throws Exception {
    try (IpfsHost source = IpfsHost.start("released-source");
        IpfsHost target = IpfsHost.start("released-target");
        ServerProcess server = ServerProcess.start("released-agents", data, "--set=heartbeat=3s")) {
      String admin = "--admin=" + server.admin().base();
      Pinset pinset = Pinset.of(server);
      source.join(ReleasedBuild.R_9653F685, server);
      String kept = source.add(CONTENT);
      String removed = source.add("removed".getBytes(UTF_8));
      for (String cid : Set.of(kept, removed)) {
        pinset.pin(cid, "replication", "1");
        pinset.awaitStatus(source.id(), cid, "pinned");
      }
      assertEquals(Set.of(kept, removed), source.held());

      pinset.unpin(removed);
      Await.until("the unpin", source::held, Set.of(kept)::equals);

      Programs.Ended rejected = PinfoldCommand.run("peer", "gc", source.id(), admin);
      assertNotEquals(0, rejected.status());
      assertTrue(rejected.errors().contains("upgrade the agent"), rejected::toString);
      String response = server.cluster().post("/ipfs/gc").expect(200).body();
      assertTrue(response.contains("upgrade the agent"), response);
      assertTrue(source.daemon().hasBlock(removed));

      target.join(ReleasedBuild.R_9653F685, server);
      target.daemon().connect(source.daemon());
      PinfoldCommand.run("peer", "drain", source.id(), "--wait", admin).orFail();
      assertEquals(Set.of(kept), target.held());
      assertArrayEquals(CONTENT, target.daemon().pipe(new byte[0], "cat", "--offline", kept));
      Await.until("the drained peer has no pins", source::held, Set::isEmpty);

      source.agent().kill();
      source.agent().restart();
      Await.until(
          "the server accepts a collection for the upgraded agent",
          () -> PinfoldCommand.run("peer", "gc", source.id(), admin),
          ended -> ended.status() == 0);
      Await.until("the block is collected", () -> !source.daemon().hasBlock(removed));
    }
  }
}
