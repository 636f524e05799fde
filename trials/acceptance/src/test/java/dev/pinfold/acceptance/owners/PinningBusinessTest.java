package dev.pinfold.acceptance.owners;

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
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.acceptance.fixtures.WebhookReceiver;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Follows one customer of a pinning service from signup to the bill, on two Kubo daemons.
@Tag("daemons")
class PinningBusinessTest {

  @TempDir Path directory;
  private ServerProcess server;

  /// An upload, with its size according to Kubo and the seconds between which its billing began.
  private record Upload(String cid, byte[] content, long bytes, long earliest, long latest) {}

  private static long now() {
    return Instant.now().getEpochSecond();
  }

  private Programs.Ended pinfold(String... arguments) throws Exception {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--admin", server.admin().base().toString()));
    return PinfoldCommand.run(all.toArray(String[]::new));
  }

  private Path file(int bytes) throws Exception {
    byte[] content = new byte[bytes];
    new SplittableRandom(bytes).nextBytes(content);
    return Files.write(directory.resolve("file-" + bytes), content);
  }

  private Programs.Ended add(Path file) throws Exception {
    return pinfold("add", "--wait", "--owner", "alice", file.toString());
  }

  private Upload upload(IpfsHost host, int length) throws Exception {
    long earliest = now();
    long before = storedBytes();
    Path file = file(length);
    String cid = add(file).expect(0).output().strip().split(" ", 2)[0];
    Await.until("the upload is measured", () -> storedBytes() > before);
    long latest = now();
    long bytes = Files.size(host.blockFile(cid));
    for (String block : host.daemon().run("refs", "-r", "--unique", cid).lines().toList()) {
      bytes += Files.size(host.blockFile(block));
    }
    return new Upload(cid, Files.readAllBytes(file), bytes, earliest, latest);
  }

  private long storedBytes() throws Exception {
    return server.admin().get("/v1/owners/alice").expect(200).json().path("bytes").asLong();
  }

  @Test
  void customerUploadsWithinAQuotaAndGetsACorrectBill() throws Exception {
    Path denylist =
        Files.writeString(directory.resolve("takedowns.deny"), "name: Takedowns\n---\n");
    LocalDate firstDay = LocalDate.now(ZoneOffset.UTC);
    try (IpfsHost one = IpfsHost.start("business-1");
        IpfsHost two = IpfsHost.start("business-2");
        WebhookReceiver receiver = new WebhookReceiver();
        ServerProcess started =
            ServerProcess.start(
                "business",
                directory.resolve("data"),
                "--set=heartbeat=2s",
                "--set=ipfs.add-api=" + one.daemon().api(),
                "--set=denylist.files=" + denylist,
                "--set=" + WebhookReceiver.ALLOWED)) {
      server = started;
      one.join(server, FAST_REPAIR, "--scrub", "0");
      two.join(server, FAST_REPAIR, "--scrub", "1");
      Pinset pinset = Pinset.of(server);
      pinfold("owner", "create", "alice", "--bytes-max", "2MB").expect(0);
      receiver.subscribe(server.admin(), "alice");

      Upload kept = upload(one, 900_000);
      Upload denied = upload(one, 600_000);
      Await.until(
          "both uploads are announced",
          () -> receiver.cids("pin.pinned"),
          Set.of(kept.cid(), denied.cid())::equals);

      Programs.Ended refused = add(file(700_000));
      assertTrue(
          refused.status() != 0 && refused.errors().contains("byte quota"), refused::toString);
      Await.until("the quota is announced", () -> !receiver.events("quota.exceeded").isEmpty());

      pinset.awaitStatus(two.id(), kept.cid(), "pinned");
      two.corrupt(two.daemon().run("refs", kept.cid()).lines().toList().getLast());
      String scrub = "/v1/peers/" + two.id() + "/scrub";
      Await.until(
          "the repair", () -> server.admin().get(scrub).json().path("repaired").asInt() == 1);
      pinset.awaitStatus(two.id(), kept.cid(), "pinned");
      assertArrayEquals(
          kept.content(), two.daemon().pipe(new byte[0], "cat", "--offline", kept.cid()));

      Files.writeString(denylist, "/ipfs/" + denied.cid() + "\n", StandardOpenOption.APPEND);
      Await.until(
          "the reload", () -> server.admin().get("/v1/denylist").json().path("rules").asInt() == 1);
      long purgeEarliest = now();
      pinfold("denylist", "purge", "--yes").expect(0);
      long purgeLatest = now();
      Await.until(
          "the removal is announced",
          () -> receiver.cids("pin.removed"),
          Set.of(denied.cid())::equals);
      Await.until(
          "the removal", () -> server.admin().get("/v1/pins/" + denied.cid()).status() == 404);
      assertFalse(one.holds(denied.cid()) || two.holds(denied.cid()));

      long billEarliest = now();
      JsonNode bill =
          server
              .admin()
              .get("/v1/usage?owner=alice&from=" + firstDay)
              .expect(200)
              .json()
              .at("/owners/0");
      long billLatest = now();
      assertEquals(1, bill.path("pins").asLong());
      assertEquals(kept.bytes(), bill.path("bytes").asLong());
      // The server's clock decides the exact seconds, so the sum has a lower and an upper bound.
      long least =
          kept.bytes() * (billEarliest - kept.latest())
              + denied.bytes() * (purgeEarliest - denied.latest());
      long most =
          kept.bytes() * (billLatest - kept.earliest())
              + denied.bytes() * (purgeLatest - denied.earliest());
      long billed = bill.path("byte_hours").asLong();
      assertTrue(
          least / 3600 <= billed && billed <= most / 3600 + 1,
          () -> billed + " byte-hours, expected " + least / 3600 + " to " + most / 3600);
      String csv = pinfold("report", "usage", "--to", "-").expect(0).output();
      assertTrue(csv.contains("\nalice,1," + kept.bytes() + ","), csv);
    }
  }
}
