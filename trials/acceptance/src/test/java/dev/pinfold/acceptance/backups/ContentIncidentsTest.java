package dev.pinfold.acceptance.backups;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Backup;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Mistakes, takedowns and damage on a running site with a single storage host.
@Tag("backups")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ContentIncidentsTest {
  private Path share;
  private Path denylist;
  private ContentSite site;
  private ServerProcess server;
  private IpfsHost host;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    // Removing the link unmounts the share.
    share =
        Files.createSymbolicLink(
            directory.resolve("share"), Files.createDirectory(directory.resolve("disk")));
    denylist = Files.writeString(directory.resolve("own.deny"), "");
    site =
        new ContentSite(
            "content-incidents",
            directory,
            "backup.to: archive",
            "backup.content.to: share/cars",
            "backup.content.verify-rate: 1MiB",
            "backup.content.verify-every: 1s",
            "backup.content.exclude-classes: [scratch]",
            "classes: {scratch: {}}",
            "denylist.files: [own.deny]");
    server = site.serve("data");
    host = site.addHost(server);
  }

  @AfterAll
  void stop() throws IOException {
    site.close();
  }

  @Test
  void restorePinsAfterAnUnpinAndACollectionBringsTheContentBack() throws Exception {
    byte[] bytes = SampleContent.random(600_000);
    String cid = host.daemon().add(bytes);
    Http alice = server.pinning(server.newOwner("alice"));
    String request =
        alice
            .post("/pins", "{\"cid\":\"" + cid + "\"}")
            .expect(202)
            .json()
            .path("requestid")
            .asText();
    ContentSite.awaitState(server, cid, "stored");
    new Backup(server).awaitComplete();
    Instant before = Instant.now();
    new Backup(server).awaitComplete();
    alice.delete("/pins/" + request).expect(202);
    collect(cid);
    new Backup(server).awaitComplete();

    String restore = ContentSite.guide("Undo a mistaken unpin").next("--to 2h");
    site.shell(
            server, restore.replace("2h", before.toString()) + " --admin " + server.admin().base())
        .orFail();

    Await.until("the pin is restored", () -> host.holds(cid));
    assertArrayEquals(bytes, host.daemon().pipe(new byte[0], "--offline", "cat", cid));
  }

  @Test
  void takedownRemovesPinnedAndRetainedContentAndKeepsTheRest() throws Exception {
    String pinned = pin("denied while pinned");
    String retained = pin("denied after its unpin");
    String other = pin("a neighbor in the pack");
    for (String cid : List.of(pinned, retained, other)) {
      ContentSite.awaitState(server, cid, "stored");
    }
    Pinset.of(server).unpin(retained);
    Pinset.of(server).unpin(other);
    collect(retained);
    collect(other);

    Files.writeString(denylist, "/ipfs/" + pinned + "\n/ipfs/" + retained + "\n");
    awaitInFiles("denied after its unpin", false);
    site.shell(server, ContentSite.guide("Retention and takedowns").next("purge")).orFail();
    awaitInFiles("denied while pinned", false);
    ContentSite.awaitState(server, pinned, "absent");
    site.shell(server, "pinfold backup content status " + pinned).expect(1);

    Pinset.of(server).pin(other);
    Await.until("the neighbor is restored", () -> host.holds(other));
  }

  @Test
  void pinWhileTheDestinationIsUnavailableCompletesAndIsBackedUpLater() throws Exception {
    ContentSite.awaitHealthy(server);
    Path disk = Files.readSymbolicLink(share);
    Files.delete(share);
    try {
      Pinset.of(server).awaitStatus(host.id(), pin("pinned during the outage"), "pinned");
      ContentSite.awaitAlert(server, "content_failing");
      Await.until(
          "the backlog has the pin",
          () -> ContentSite.status(server),
          status ->
              status.at("/backlog/pins").asLong() == 1
                  && status.at("/backlog/age_seconds").asLong() > 0);
    } finally {
      Files.createSymbolicLink(share, disk);
    }
    awaitInFiles("pinned during the outage", true);
    ContentSite.awaitHealthy(server);
  }

  @Test
  void lostDestinationStaysEmptyUntilANewBackupIsStarted() throws Exception {
    ContentSite.awaitState(server, pin("outlives its backup"), "stored");
    ContentSite.awaitHealthy(server);
    Files.move(share.resolve("cars"), share.resolve("lost"));
    ContentSite.awaitAlert(server, "content_missing");
    site.shell(server, "pinfold backup status").expect(1);
    assertEquals("", site.shell(server, "find share/cars -name '*.car' 2>/dev/null").output());

    site.shell(server, ContentSite.guide("A missing backup").next("start-new")).orFail();
    Await.until("a new backup exists", () -> Files.exists(share.resolve("cars/content")));
    awaitInFiles("outlives its backup", true);
    ContentSite.awaitHealthy(server);
  }

  @Test
  void corruptObjectIsReplacedFromTheReplica() throws Exception {
    ContentSite.awaitState(server, pin("rots in the backup"), "stored");
    for (String name : awaitInFiles("rots in the backup", true)) {
      Path file = share.resolveSibling(name);
      Files.writeString(
          file, Files.readString(file, ISO_8859_1).replace("rots in", "ROTS IN"), ISO_8859_1);
    }
    awaitInFiles("rots in the backup", true);
    ContentSite.awaitHealthy(server);
  }

  @Test
  void corruptBlockOfTheOnlyReplicaIsRepairedFromTheBackup() throws Exception {
    String cid = pin("rots on the host");
    ContentSite.awaitState(server, cid, "stored");
    Path block = host.blockFile(cid);
    host.corrupt(cid);
    server.cluster().post("/pins/" + cid + "/recover").expect(200);
    Await.until(
        "the block is repaired",
        () -> site.shell(server, "grep -qx 'rots on the host' '" + block + "'").status() == 0);
  }

  @Test
  void pinInAnExcludedClassIsBackedUpOnlyWithAnotherRequest() throws Exception {
    Http bob = server.pinning(server.newOwner("bob"));
    site.shell(server, "pinfold owner set bob --class scratch").orFail();
    String cid = host.add("scratch data".getBytes(UTF_8));
    bob.post("/pins", "{\"cid\":\"" + cid + "\"}").expect(202);
    Pinset.of(server).awaitStatus(host.id(), cid, "pinned");
    SampleContent.awaitNewPinBackedUp(server, host);
    assertEquals("absent", ContentSite.lookUp(server, cid).path("state").asText());

    Pinset.of(server).pin(cid);
    awaitInFiles("scratch data", true);
  }

  @Test
  void dashboardUsesOnlyExportedMetrics() throws Exception {
    ContentSite.awaitHealthy(server);
    BackupInTroubleTest.assertDashboardHasFigures(server, "pinfold-content-backup.json");
  }

  private String pin(String text) throws Exception {
    String cid = host.add(text.getBytes(UTF_8));
    Pinset.of(server).pin(cid);
    return cid;
  }

  private void collect(String cid) throws Exception {
    Await.until(cid + " is unpinned", () -> !host.holds(cid));
    host.daemon().run("repo", "gc");
    assertFalse(host.daemon().hasBlock(cid));
  }

  /// Waits until some or none of the backup's files contain a string, and returns those files.
  private List<String> awaitInFiles(String text, boolean present) throws Exception {
    return Await.until(
            "the backup " + (present ? "contains " : "lacks ") + text,
            () -> site.shell(server, "grep -rlF '" + text + "' share/cars/content"),
            grep -> grep.status() == (present ? 0 : 1))
        .output()
        .lines()
        .toList();
  }
}
