package dev.pinfold.http.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.http.MemoryTransport;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.systems.Kubo;
import dev.pinfold.systems.Poll;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The lifetime of the temporary pins on the daemon that receives uploads.
@Timeout(300)
class UploadsTest extends KuboFixture {

  private static final String CONTENT = "uploaded";

  @TempDir Path directory;
  private TestCluster cluster;
  private Cid cid;

  @BeforeEach
  void open() throws IOException {
    cluster = new TestCluster(directory, kubo.api());
    cluster.live("peer-1", "ipfs-1");
    cid = Cid.parse(kubo.add(CONTENT.getBytes(UTF_8), "--only-hash"));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void upload(String query) {
    MemoryTransport response = cluster.add(query, Multipart.of(CONTENT));
    assertEquals(200, response.status(), response::body);
  }

  private void assertHeldAfterRound(Uploads uploads) throws IOException {
    uploads.round();
    assertEquals(List.of(cid.toString()), kubo.pins());
  }

  private void assertNothingLeft(Uploads uploads) throws IOException {
    uploads.round();
    assertEquals(List.of(), kubo.pins());
    assertEquals(Map.of(), records());
  }

  private Map<String, byte[]> records() {
    return cluster.registry.list("server", "upload", 10);
  }

  @Test
  void pinStaysUntilAllLivePeersHoldTheContent() throws IOException {
    cluster.live("peer-2", "ipfs-2");
    upload("");
    cluster.observe("peer-1", cid, Observation.PINNING);
    assertHeldAfterRound(cluster.uploads());
    cluster.observe("peer-1", cid, Observation.PINNED);
    assertHeldAfterRound(cluster.uploads());
    cluster.observe("peer-2", cid, Observation.PINNED);
    assertNothingLeft(cluster.uploads());
  }

  @Test
  void uploadThatDoesNotFitOnTheReceivingPeerStoresNothing() throws IOException {
    cluster.peers.heartbeat(
        new Peer(
            "small",
            "",
            kubo.id(),
            List.of(),
            "",
            10,
            0,
            Map.of(),
            "",
            Instant.EPOCH,
            Instant.EPOCH),
        "session");
    String large = "more than ten bytes";
    assertEquals(503, cluster.add("", Multipart.of(large)).status());
    assertFalse(kubo.hasBlock(kubo.add(large.getBytes(UTF_8), "--only-hash")));
    upload("");
  }

  @Test
  void deadPeerIsNeitherWaitedForNorTrusted() throws IOException {
    cluster.live("peer-2", "ipfs-2");
    upload("");
    cluster.observe("peer-1", cid, Observation.PINNED);
    cluster.pass(Uploads.GRACE_PERIOD.multipliedBy(100));
    assertHeldAfterRound(cluster.restartedUploads());
    cluster.live("peer-1", "ipfs-1");
    assertHeldAfterRound(cluster.restartedUploads());
    cluster.store.apply(new Command.Verify(cid, "peer-1", true)).orThrow();
    cluster.pass(Duration.ofMillis(1));
    cluster.live("peer-1", "ipfs-1");
    assertNothingLeft(cluster.restartedUploads());
  }

  @Test
  void pinIsLeftToTheAgentOfAnAllocatedDaemon() throws IOException {
    cluster.live("peer-2", kubo.id());
    upload("");
    cluster.observe("peer-1", cid, Observation.PINNED);
    cluster.observe("peer-2", cid, Observation.PINNED);
    assertHeldAfterRound(cluster.uploads());
    assertEquals(Map.of(), records());
  }

  @Test
  void peerThatIsNotAllocatedKeepsThePinOnlyUntilAnotherHasIt() throws IOException {
    cluster.live("peer-2", kubo.id());
    upload("replication=1&user-allocations=peer-1");
    // Its agent finishes an earlier unpin of the same CID.
    kubo.run("pin", "rm", cid.toString());
    assertHeldAfterRound(cluster.uploads());
    cluster.observe("peer-1", cid, Observation.PINNED);
    assertNothingLeft(cluster.uploads());
  }

  @Test
  void preferredPeerWithoutALibp2pIdIsAllocated() throws IOException {
    List.of("peer-2", "peer-3", "peer-4").forEach(peer -> cluster.live(peer, "daemon-" + peer));
    upload("replication=1&user-allocations=peer-3,unknown");
    Pin pin = Objects.requireNonNull(cluster.store.pin(cid));
    assertEquals(List.of("peer-3"), pin.spec().userAllocations());
    assertEquals(List.of("peer-3"), pin.allocations());
  }

  @Test
  void daemonWithoutAnAgentDialsThePeers() throws IOException {
    try (Kubo peer = Kubo.start()) {
      cluster.live("peer-1", peer.id(), List.of(peer.swarmAddress()));
      upload("");
      cluster.uploads().round();
      assertEquals(CONTENT, peer.run("cat", cid.toString()));
    }
  }

  @Test
  void unpinRemovesTheTemporaryPin() throws IOException {
    upload("");
    assertEquals(200, cluster.ask("DELETE", "/pins/" + cid).status());
    assertNothingLeft(cluster.uploads());
  }

  @Test
  void round_requestWasSeenAfterARestart_needsNoGracePeriod() throws IOException {
    upload("");
    Uploads restarted = cluster.restartedUploads();
    assertHeldAfterRound(restarted);

    assertEquals(200, cluster.ask("DELETE", "/pins/" + cid).status());

    assertNothingLeft(restarted);
  }

  @Test
  void afterARestartAMissingRequestGetsAGracePeriod() throws IOException {
    upload("");
    assertEquals(200, cluster.ask("DELETE", "/pins/" + cid).status());
    Uploads restarted = cluster.restartedUploads();
    assertHeldAfterRound(restarted);
    cluster.pass(Uploads.GRACE_PERIOD.plusSeconds(1));
    assertNothingLeft(restarted);
  }

  @Test
  void rootOverTheQuotaIsUnpinned() throws IOException {
    cluster.owners.create("cluster", new Quota(1, 0));
    upload("");
    assertEquals(403, cluster.add("", Multipart.of("one too many")).status());
    assertHeldAfterRound(cluster.uploads());
  }

  @Test
  void rejectedReplicationFactorLeavesNoPin() throws IOException {
    assertTrue(cluster.add("replication=5", Multipart.of(CONTENT)).status() >= 400);
    assertNothingLeft(cluster.uploads());
  }

  @Test
  void truncatedUploadLeavesNoPin() throws IOException {
    MemoryTransport request = Multipart.of(CONTENT, "truncated").unfinished("/add").finish();
    assertEquals(400, cluster.send(request).status());
    assertEquals(List.of(), kubo.pins());
    assertNothingLeft(cluster.uploads());
  }

  @Test
  void upload_thatStallsAndDisconnects_delaysNobodyAndLeavesNothing() throws Exception {
    MemoryTransport request = Multipart.of(CONTENT, "x".repeat(200_000)).unfinished("/add");
    Thread upload = Thread.ofPlatform().start(() -> cluster.send(request));
    Poll.every(50, Duration.ofMinutes(1))
        .until("the upload is in the spool", () -> cluster.spool.usedBytes() > 0);
    kubo.run("repo", "gc");
    upload("");
    cluster.ask("DELETE", "/pins/" + cid);
    assertTrue(upload.isAlive());
    request.breakOff();
    upload.join();
    assertEquals(0, cluster.spool.usedBytes());
    assertNothingLeft(cluster.uploads());
  }

  @Test
  void manualPinMadeAfterTheUploadSurvives() throws IOException {
    upload("");
    kubo.run("pin", "add", cid.toString());
    cluster.observe("peer-1", cid, Observation.PINNED);

    assertHeldAfterRound(cluster.uploads());
    assertEquals(Map.of(), records());
  }

  @ParameterizedTest
  @ValueSource(strings = {"recursive", "direct"})
  void manualPinSurvivesAnUploadWithItsModeAndName(String mode) throws IOException {
    String large = "x".repeat(300_000);
    Cid root = Cid.parse(kubo.add(large.getBytes(UTF_8)));
    kubo.run("pin", "add", "--name=mine", "-r=" + mode.equals("recursive"), root.toString());
    String before = kubo.run("pin", "ls", "--names");

    assertEquals(200, cluster.add("", Multipart.of(large)).status());
    cluster.uploads().round();
    kubo.run("repo", "gc");
    assertEquals(large, kubo.run("--offline", "cat", root.toString()));
    cluster.observe("peer-1", root, Observation.PINNED);
    cluster.uploads().round();

    assertEquals(Map.of(), records());
    assertEquals(
        before.lines().sorted().toList(),
        kubo.run("pin", "ls", "--names").lines().sorted().toList());
    kubo.run("pin", "rm", root.toString());
  }

  @Test
  void manualPinSurvivesARejectedUpload() throws IOException {
    kubo.add(CONTENT.getBytes(UTF_8));
    kubo.run("pin", "add", cid.toString());
    assertTrue(cluster.add("replication=5", Multipart.of(CONTENT)).status() >= 400);

    assertHeldAfterRound(cluster.uploads());
    assertEquals(Map.of(), records());
  }

  @Test
  void cleanupOfAnEarlierUploadSparesARunningOne() throws IOException {
    upload("");
    cluster.ask("DELETE", "/pins/" + cid);
    try (Uploads.Upload running = cluster.uploads().begin()) {
      running.pin(List.of(cid), () -> true);
      assertHeldAfterRound(cluster.uploads());
    }
    assertNothingLeft(cluster.uploads());
  }
}
