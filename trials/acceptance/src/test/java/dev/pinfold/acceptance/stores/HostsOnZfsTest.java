package dev.pinfold.acceptance.stores;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.bed.Commands;
import dev.pinfold.bed.Pool;
import dev.pinfold.systems.Poll;
import dev.pinfold.systems.Ports;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Injects faults into the pools under two Kubo daemons.
@Tag("zfs")
class HostsOnZfsTest {

  @TempDir static Path directory;

  private static Pool mirror;
  private static Pool single;
  private static ServerProcess server;
  private static ZfsHost hot;
  private static ZfsHost cold;
  private static Pinset pinset;
  private static Http gateway;

  @BeforeAll
  static void start() throws Exception {
    mirror = Pool.mirror().create();
    single = Pool.single().create();
    gateway = Http.at(URI.create("http://127.0.0.1:" + Ports.free()));
    server =
        ServerProcess.start(
            "zfs-hosts",
            directory.resolve("data"),
            "--set=heartbeat=5s",
            "--set=gateway.mode=open",
            "--set=gateway.cache-size=0",
            "--set=gateway.listen=" + gateway.base().getAuthority());
    pinset = Pinset.of(server);
    hot = ZfsHost.start(mirror.name(), mirror.mountpoint(), "hot", server);
    cold = ZfsHost.start(single.name(), single.mountpoint(), "cold", server);
    hot.kubo().connect(cold.kubo());
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable each : new AutoCloseable[] {hot, cold, server, mirror, single}) {
      if (each != null) {
        each.close();
      }
    }
  }

  @AfterEach
  void restorePools() throws Exception {
    Pool.injectNothing();
    Commands.run("zpool", "clear", single.name());
    cold.kubo().freeze(false);
    Commands.run("zpool", "online", mirror.name(), mirror.device(1).toString());
    hot.awaitOnline();
    cold.awaitOnline();
  }

  private static String pin(byte[] content, ZfsHost... hosts) throws Exception {
    String cid = hosts[0].kubo().add(content, "--cid-version=1");
    pinset.pin(cid, "replication", String.valueOf(hosts.length), "user-allocations", hosts[0].id());
    for (ZfsHost host : hosts) {
      pinset.awaitStatus(host.id(), cid, "pinned");
    }
    return cid;
  }

  private static void awaitHealth(String cid, String health) throws Exception {
    Await.until(
        cid + " is " + health,
        () -> server.admin().get("/v1/pins/" + cid).json(),
        pin -> pin.path("health").asText().equals(health));
  }

  private static void awaitAlert(ZfsHost host, String name) throws Exception {
    Await.until(
        name + " fires",
        () -> server.admin().get("/v1/alerts").json().path("alerts"),
        alerts ->
            alerts
                .valueStream()
                .anyMatch(
                    alert ->
                        alert.path("name").asText().equals(name)
                            && alert.path("subject").asText().equals(host.id())));
    String metric =
        "pinfold_peer_pool_alerts{alert=\"%s\",peer=\"%s\"} 1".formatted(name, host.id());
    Await.until(metric, () -> server.admin().get("/metrics").body().contains(metric));
  }

  @Test
  void space_datasetWithQuotaAndCompression_isReportedAsZfsSeesIt() throws Exception {
    long quota = 64 * Pool.MB;
    Commands.run("zfs", "set", "quota=" + quota, mirror.name() + "/ipfs");
    pin("compressible\n".repeat(100_000).getBytes(UTF_8), hot);
    Await.until(
        "the quota and the compression are reported",
        hot::peer,
        peer ->
            peer.at("/pool/compression_ratio").asDouble() > 1.1
                && peer.at("/pool/available_bytes").asLong() < quota
                && peer.at("/space/free_bytes").asLong() < quota);
  }

  @Test
  void checksumError_poolWithoutRedundancy_isRepairedFromTheOtherPeer() throws Exception {
    // Evicting Kubo's key cache takes too many system calls for a guest. ScrubTest covers it.
    cold.kubo().run("config", "--json", "Datastore.BlockKeyCacheSize", "0");
    cold.kubo().restart();
    cold.kubo().connect(hot.kubo());
    cold.awaitOnline();
    byte[] content = ZfsHost.content(2);
    String cid = pin(content, hot, cold);
    assertNotEquals(0, single.damage(0, Arrays.copyOfRange(content, 300_000, 300_064)));
    evictCaches();
    single.scrub();
    Await.until(
        "the replica is repaired",
        () -> server.admin().get("/v1/peers/" + cold.id() + "/scrub").json(),
        scrub -> scrub.path("repaired").asLong() > 0);
    awaitAlert(cold, "pool_errors");
    awaitHealth(cid, "healthy");
    evictCaches();
    assertArrayEquals(content, cold.read(cid));
  }

  /// Makes the next reads of the cold blocks reach the device.
  private static void evictCaches() throws Exception {
    Path limit = Path.of("/sys/module/zfs/parameters/dbuf_cache_max_bytes");
    String usual = Files.readString(limit);
    Files.writeString(limit, "0");
    try {
      Await.until(
          "the buffer cache is empty",
          () ->
              Files.readAllLines(Path.of("/proc/spl/kstat/zfs/dbufstats")).stream()
                  .anyMatch(line -> line.matches("cache_size_bytes +4 +0")));
      Commands.run("zinject", "-a");
    } finally {
      Files.writeString(limit, usual);
    }
  }

  @Test
  void degradedMirror_withALastReplica_movesItAndGetsNoNewPins() throws Exception {
    byte[] content = ZfsHost.content(3);
    String cid = pin(content, hot);
    Commands.run("zpool", "offline", mirror.name(), mirror.device(1).toString());
    awaitAlert(hot, "pool_degraded");
    pinset.awaitStatus(cold.id(), cid, "pinned");
    awaitHealth(cid, "healthy");
    assertArrayEquals(content, cold.read(cid));

    String next = hot.kubo().add(ZfsHost.content(4));
    pinset.pin(next, "replication", "1", "user-allocations", hot.id());
    assertEquals(Set.of(cold.id()), pinset.allocations(next));
    String shown =
        PinfoldCommand.run("peer", "ls", "--output=wide", "--admin=" + server.admin().base())
            .expect(0)
            .output();
    assertTrue(shown.matches("(?s).* hot +degraded +0 .*device1 is OFFLINE.*"), shown);
  }

  @Test
  void suspendedPool_untilItIsCleared_isAnOutageWithHeartbeats() throws Exception {
    String cid = pin(ZfsHost.content(5), hot, cold);
    // Creating a file on a suspended pool hangs the whole guest.
    cold.kubo().freeze(true);
    single.failAltogether(0);
    Process write = new ProcessBuilder("zfs", "set", "test:write=1", single.name()).start();
    JsonNode first = cold.awaitPool("faulted").path("seen");
    awaitAlert(cold, "pool_suspended");
    awaitHealth(cid, "under_replicated");
    JsonNode later =
        Await.until("another heartbeat", cold::peer, peer -> !peer.path("seen").equals(first));
    assertEquals(
        "the ZFS pool " + single.name() + " is suspended", later.at("/ipfs/error").asText());

    restorePools();
    write.waitFor();
    awaitHealth(cid, "healthy");
  }

  @Test
  void tierChange_hotToColdAndBack_keepsThePinReadable() throws Exception {
    String text = "content in two blocks\n".repeat(13_000);
    String cid = hot.kubo().add(text.getBytes(UTF_8), "--cid-version=1");
    pinset.pin(cid, "tier", "hot");
    Await.until("the content is served", () -> gateway.get("/ipfs/" + cid).status() == 200);
    for (String tier : List.of("cold", "hot")) {
      ZfsHost source = tier.equals("cold") ? hot : cold;
      pinset.pin(cid, "tier", tier);
      Poll.every(1_000, Await.LIMIT)
          .until(
              "the pin is only in the tier " + tier,
              () -> {
                assertEquals(text, gateway.get("/ipfs/" + cid).expect(200).body());
                return !Http.at(source.kubo().api())
                    .post("/api/v0/pin/ls?type=recursive")
                    .expect(200)
                    .body()
                    .contains(cid);
              });
      source.kubo().run("block", "rm", cid);
      assertEquals(text, gateway.get("/ipfs/" + cid).expect(200).body());
    }
  }
}
