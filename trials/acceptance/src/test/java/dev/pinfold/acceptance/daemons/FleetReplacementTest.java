package dev.pinfold.acceptance.daemons;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Replaces every host of a fleet while a client pins. The complete copies of each pin are counted
/// continuously, from the daemons' pins and blocks.
@Tag("daemons")
class FleetReplacementTest {
  private static final int FACTOR = 2;
  private static final int PINS_MAX = 300;
  private static final int PINS_PER_HOST = 8;
  private static final List<String> RACKS = List.of("a", "b", "c");

  @TempDir Path directory;

  /// The client's own daemon, which is not a peer.
  @AutoClose private IpfsHost origin;

  private final Map<IpfsHost, String> racks = new ConcurrentHashMap<>();

  /// The content of each CID that the server has reported as pinned.
  private final Map<String, String> pinned = new ConcurrentHashMap<>();

  private volatile boolean running = true;

  @BeforeEach
  void startOrigin() throws Exception {
    origin = IpfsHost.start("fleet-origin");
  }

  @AfterEach
  void stopHosts() throws Exception {
    for (IpfsHost host : racks.keySet()) {
      host.close();
    }
  }

  @Test
  void drain_everyHostUnderLoad_keepsTheMinimumOfCompleteCopies() throws Exception {
    try (ServerProcess server =
            ServerProcess.start(
                "fleet",
                directory,
                "--set=allocate-by=[rack]",
                "--set=heartbeat=3s",
                "--set=replication.min=" + FACTOR,
                "--set=replication.max=" + FACTOR);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Map<String, IpfsHost> old = new HashMap<>();
      for (String rack : RACKS) {
        old.put(rack, join(server, "fleet-old-" + rack, rack));
      }
      Future<?> client = threads.submit(() -> pinContinuously(server));
      Future<?> observer = threads.submit(this::observe);
      try {
        for (String rack : RACKS) {
          int wanted = pinned.size() + PINS_PER_HOST;
          join(server, "fleet-new-" + rack, rack);
          Await.until(
              "the client has added pins", () -> pinned.size() >= wanted || client.isDone());
          IpfsHost retired = Objects.requireNonNull(old.get(rack));
          assertFalse(retired.held().isEmpty());
          PinfoldCommand.run(
                  "peer",
                  "drain",
                  "fleet-old-" + rack,
                  "--wait",
                  "--server=" + server.admin().base())
              .orFail();
          destroy(retired);
          server.admin().delete("/v1/peers/" + retired.id()).expect(204);
        }
      } finally {
        running = false;
      }
      client.get();
      observer.get();
      assertReadableInTwoRacks();
    }
  }

  private IpfsHost join(ServerProcess server, String name, String rack) throws Exception {
    IpfsHost host = IpfsHost.start(name);
    racks.put(host, rack);
    host.daemon().connect(origin.daemon());
    return host.join(server, "--tag=rack=" + rack);
  }

  private synchronized void destroy(IpfsHost host) throws Exception {
    racks.remove(host);
    host.close();
    assertEnoughCopies();
  }

  /// Deletes each file from the origin once it is pinned, so that later copies come from peers.
  private int pinContinuously(ServerProcess server) throws Exception {
    while (running && pinned.size() < PINS_MAX) {
      String content = "file %04d ".formatted(pinned.size()).repeat(30_000);
      String cid = origin.add(content.getBytes(UTF_8));
      Pinset.of(server).pin(cid);
      Await.until(
          cid + " is pinned",
          () -> server.admin().get("/v1/pins/" + cid).json(),
          pin -> pin.path("status").asText().equals("pinned"));
      pinned.put(cid, content);
      rpc(origin, "repo/gc").expect(200);
      Thread.sleep(300);
    }
    return pinned.size();
  }

  private int observe() throws Exception {
    int rounds = 0;
    for (; running; rounds++) {
      assertEnoughCopies();
      Thread.sleep(500);
    }
    return rounds;
  }

  private synchronized void assertEnoughCopies() throws Exception {
    List<String> cids = List.copyOf(pinned.keySet());
    Map<IpfsHost, Set<String>> held = new HashMap<>();
    // A copy that moves during one pass can be missed at both ends, but not by a second pass.
    for (int pass = 0; pass < 2; pass++) {
      for (IpfsHost host : racks.keySet()) {
        held.computeIfAbsent(host, _ -> new HashSet<>()).addAll(host.held());
      }
    }
    for (String cid : cids) {
      int copies = 0;
      for (Map.Entry<IpfsHost, Set<String>> host : held.entrySet()) {
        copies += host.getValue().contains(cid) && isComplete(host.getKey(), cid) ? 1 : 0;
      }
      assertTrue(copies >= FACTOR, cid + " has " + copies + " complete copies");
    }
  }

  private static boolean isComplete(IpfsHost host, String cid) throws Exception {
    Http.Answer stat = rpc(host, "dag/stat?offline=true&progress=false&arg=" + cid);
    return stat.status() == 200 && stat.json().path("UniqueBlocks").asInt() == 3;
  }

  private void assertReadableInTwoRacks() throws Exception {
    Map<String, Set<String>> found = new HashMap<>();
    for (Map.Entry<IpfsHost, String> host : racks.entrySet()) {
      rpc(host.getKey(), "repo/gc").expect(200);
      for (String cid : host.getKey().held()) {
        assertEquals(pinned.get(cid), rpc(host.getKey(), "cat?offline=true&arg=" + cid).body());
        found.computeIfAbsent(cid, _ -> new HashSet<>()).add(host.getValue());
      }
    }
    assertEquals(pinned.keySet(), found.keySet());
    found.forEach(
        (cid, holders) -> assertTrue(holders.size() >= FACTOR, cid + " is in " + holders));
  }

  private static Http.Answer rpc(IpfsHost host, String call) throws Exception {
    return Http.at(host.daemon().api()).post("/api/v0/" + call);
  }
}
