package dev.pinfold.acceptance.daemons;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The main job, end to end: a server, three Kubo daemons and three agents, each as a process.
/// Nothing but the agents connects the daemons.
class MainJobTest {

  @TempDir Path directory;

  @Test
  void contentIsReplicatedUnpinnedAndCollected() throws Exception {
    // Several different blocks.
    String text =
        IntStream.range(0, 100_000).mapToObj(Integer::toString).collect(Collectors.joining(" "));
    try (IpfsHost one = IpfsHost.start("main-1");
        IpfsHost two = IpfsHost.start("main-2");
        IpfsHost three = IpfsHost.start("main-3");
        ServerProcess server =
            ServerProcess.start(
                "main",
                directory.resolve("data"),
                "--set=heartbeat=2s",
                "--set=ipfs.add-api=" + one.daemon().api())) {
      List<IpfsHost> hosts = List.of(one, two, three);
      try (ExecutorService threads = Executors.newCachedThreadPool()) {
        for (Future<IpfsHost> joining :
            hosts.stream().map(host -> threads.submit(() -> host.join(server))).toList()) {
          joining.get();
        }
      }
      Pinset pinset = Pinset.of(server);

      String everywhere = one.add(text.getBytes(UTF_8));
      pinset.pin(everywhere, "replication", "3");
      // The receiving daemon is not allocated, so it must end up without a pin.
      String uploaded =
          IpfsHost.formTo(server.cluster())
              .send(
                  "POST",
                  "/add?replication=2&user-allocations=" + two.id() + "," + three.id(),
                  IpfsHost.form("uploaded"))
              .expect(200)
              .json()
              .path("cid")
              .asText();
      assertEquals(one.daemon().add("uploaded".getBytes(UTF_8), "--only-hash"), uploaded);
      for (IpfsHost host : hosts) {
        pinset.awaitStatus(host.id(), everywhere, "pinned");
        assertEquals(text, host.daemon().run("--offline", "cat", everywhere));
      }
      Await.until("only the replica is left", one::held, Set.of(everywhere)::equals);
      assertTrue(two.holds(uploaded) && three.holds(uploaded));

      pinset.unpin(everywhere);
      pinset.awaitSettled();
      server.cluster().post("/ipfs/gc").expect(200);
      for (IpfsHost host : hosts) {
        assertFalse(host.daemon().hasBlock(everywhere));
        assertEquals(host != one, host.daemon().hasBlock(uploaded));
      }
    }
  }
}
