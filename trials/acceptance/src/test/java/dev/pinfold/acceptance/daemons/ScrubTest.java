package dev.pinfold.acceptance.daemons;

import static dev.pinfold.acceptance.fixtures.AgentProcess.FAST_REPAIR;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Damages Kubo's block files under a pinned replica.
@Tag("daemons")
class ScrubTest {

  @TempDir static Path directory;
  private static IpfsHost scrubbed;
  private static IpfsHost sound;
  private static ServerProcess server;
  private static Pinset pinset;

  @BeforeAll
  static void start() throws Exception {
    scrubbed = IpfsHost.start("scrub-1");
    sound = IpfsHost.start("scrub-2");
    server = ServerProcess.start("scrub", directory.resolve("data"), "--set=heartbeat=2s");
    pinset = Pinset.of(server);
    scrubbed.join(server, FAST_REPAIR, "--scrub", "1", "--stall", "5");
    sound.join(server, FAST_REPAIR, "--scrub", "0");
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable each : new AutoCloseable[] {server, scrubbed, sound}) {
      if (each != null) {
        each.close();
      }
    }
  }

  private static byte[] content(int seed) {
    byte[] content = new byte[1_000_000];
    new SplittableRandom(seed).nextBytes(content);
    return content;
  }

  private static List<String> blocks(String cid) throws IOException {
    return scrubbed.daemon().run("refs", "--offline", cid).lines().toList();
  }

  private static JsonNode placement(String peer, String cid) throws Exception {
    return server.admin().get("/v1/pins/" + cid).expect(200).json().path("placements").path(peer);
  }

  private static String scrubPath() {
    return "/v1/peers/" + scrubbed.id() + "/scrub";
  }

  private static long repaired() throws Exception {
    return server.admin().get(scrubPath()).expect(200).json().path("repaired").asLong();
  }

  private static void awaitVerifiedAfter(Instant time, String cid) throws Exception {
    Await.until(
        cid + " is verified",
        () -> placement(scrubbed.id(), cid).path("verified"),
        verified -> verified.isTextual() && Instant.parse(verified.asText()).isAfter(time));
  }

  private static void assertIntact(byte[] content, String cid) throws IOException {
    assertArrayEquals(content, scrubbed.daemon().pipe(new byte[0], "cat", "--offline", cid));
  }

  @Test
  void missingAndCorruptBlocksAreRepairedFromAnotherReplica() throws Exception {
    byte[] content = content(1);
    String cid = sound.daemon().add(content);
    pinset.pin(cid);
    pinset.awaitStatus(sound.id(), cid, "pinned");
    awaitVerifiedAfter(Instant.now(), cid);
    assertTrue(placement(sound.id(), cid).path("verified").isNull());

    long before = repaired();
    Files.delete(scrubbed.blockFile(blocks(cid).get(1)));
    awaitVerifiedAfter(Instant.now(), cid);
    assertIntact(content, cid);

    for (String block : List.of(blocks(cid).getLast(), cid)) {
      scrubbed.corrupt(block);
      awaitVerifiedAfter(Instant.now(), cid);
      assertIntact(content, cid);
    }
    assertEquals(before + 3, repaired());
    String metric =
        "pinfold_scrub_repaired_replicas_total{peer=\"" + scrubbed.id() + "\"} " + (before + 3);
    assertTrue(server.admin().get("/metrics").body().contains(metric), metric);
  }

  @Test
  void restart_repairWasNotReported_forgetsOnlyTheDamageOfThatReplica() throws Exception {
    String absent = sound.daemon().add(content(4), "--only-hash");
    String intact = sound.daemon().add(content(5));
    String path = "/v1/peers/" + sound.id() + "/scrub";
    String lastReport =
        """
        {"running":false,"pins":0,"bytes":0,"repaired":0,"damaged_cids":["%s","%s"]}
        """
            .formatted(absent, intact);
    sound.agent().close();
    server.admin().send("PUT", path, lastReport).expect(200);

    sound.join(server, FAST_REPAIR, "--scrub", "0");

    Await.until(
        "only the absent content counts as damaged",
        () -> server.admin().get(path).expect(200).json().path("damaged_cids"),
        damaged -> damaged.size() == 1 && damaged.get(0).asText().equals(absent));
  }

  @Test
  void lastCopyThatIsDamagedFailsUntilItsContentReturns() throws Exception {
    String admin = server.admin().base().toString();
    // As a substitute, the other peer could replace the replica before its repair.
    PinfoldCommand.run("peer", "cordon", sound.id(), "--admin", admin).expect(0);
    try {
      repairLastCopy(admin);
    } finally {
      PinfoldCommand.run("peer", "uncordon", sound.id(), "--admin", admin).expect(0);
    }
  }

  private void repairLastCopy(String admin) throws Exception {
    byte[] content = content(2);
    String cid = scrubbed.daemon().add(content, "--cid-version=1");
    pinset.pin(cid, "replication", "1", "user-allocations", scrubbed.id());
    pinset.awaitStatus(scrubbed.id(), cid, "pinned");
    List<String> blocks = blocks(cid);
    Files.delete(scrubbed.blockFile(blocks.getFirst()));
    Await.until(
        "the replica has failed",
        () -> placement(scrubbed.id(), cid).path("error").asText(),
        error -> error.contains(blocks.getFirst() + " is missing; no other peer provides it"));
    String shown =
        PinfoldCommand.run("peer", "scrub", scrubbed.id(), "--admin", admin).expect(0).output();
    assertTrue(shown.contains("damaged:   " + cid), shown);

    // The daemon still lists the pin, which must not convince a new agent.
    assertTrue(scrubbed.holds(cid));
    scrubbed.agent().close();
    scrubbed.join(server, FAST_REPAIR, "--scrub", "0", "--stall", "5");
    pinset.pin(
        scrubbed.daemon().add(content(3)), "replication", "1", "user-allocations", scrubbed.id());
    pinset.awaitStatus(scrubbed.id(), scrubbed.daemon().add(content(3), "--only-hash"), "pinned");
    assertFalse(placement(scrubbed.id(), cid).path("status").asText().equals("pinned"));

    sound.daemon().add(content, "--cid-version=1");
    server.cluster().post("/pins/" + cid + "/recover").expect(200);
    pinset.awaitStatus(scrubbed.id(), cid, "pinned");
    assertIntact(content, cid);

    Instant requested = Instant.now();
    PinfoldCommand.run("peer", "scrub", scrubbed.id(), "--start", "--admin", admin).expect(0);
    awaitVerifiedAfter(requested, cid);
    assertEquals(0, server.admin().get(scrubPath()).json().path("damaged").asInt());
    scrubbed.agent().close();
    scrubbed.join(server, FAST_REPAIR, "--scrub", "1", "--stall", "5");
  }
}
