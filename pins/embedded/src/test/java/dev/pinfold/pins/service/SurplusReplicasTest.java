package dev.pinfold.pins.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.Findings;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.hosts.HostReport;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.state.StateJson;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests when the server hands out the unpin of a surplus replica. The pin starts on the peer `a`.
class SurplusReplicasTest {

  private static final Cid CID = Stage.cid(1);

  @TempDir Path directory;
  private Stage stage;
  private Owner owner;

  @BeforeEach
  void open() {
    stage = new Stage(directory);
    owner = stage.owners.create("o", Quota.UNLIMITED);
    run(20, "a", "b", "c");
    prefer("a");
    stage.tell(CID, "a", Observation.PINNED);
    run(20, "a", "b", "c");
  }

  @AfterEach
  void close() {
    stage.close();
  }

  private void prefer(String... peers) {
    stage.want(
        owner,
        CID,
        PinSpec.DEFAULT.toBuilder()
            .replication(peers.length, peers.length)
            .userAllocations(List.of(peers))
            .build());
  }

  private void moveToB() {
    prefer("b");
    stage.tell(CID, "b", Observation.PINNED);
  }

  private HostReport report(long generation, long id) {
    return new HostReport(
        "session",
        "kubo/0.40.1",
        new HostReport.Progress(generation, id, stage.clock.millis()),
        null,
        null);
  }

  /// Advances the clock while these peers confirm and sync their replicas.
  private void run(int seconds, String... peers) {
    for (int elapsed = 0; elapsed < seconds; elapsed += 10) {
      stage.clock.advance(Duration.ofSeconds(10));
      for (String peer : peers) {
        stage.work.heartbeat(Stage.peer(peer, 100), report(0, stage.work.confirmationId(peer)));
      }
      stage.sweeps.checkPeers();
      stage.sweep();
    }
  }

  /// Reports that a peer has hashed the replica.
  private void hash(String peer) {
    stage.clock.advance(Duration.ofMillis(1));
    stage.work.verify(List.of(new Command.Verify(CID, peer, true)));
  }

  @Test
  void work_copyWasHashedByItsFetch_needsOnlyAFreshConfirmation() throws InterruptedException {
    prefer("b");
    long epoch = stage.pin(CID).placements().get("b").epoch();
    Findings findings = new Findings(Findings.Hashed.YES, true, false);
    stage.work.acknowledge(
        List.of(
            new Command.Acknowledge(CID, "b", epoch, Observation.PINNED, "", 1, null, findings)));
    run(20, "a", "b", "c");

    assertEquals(List.of(), stage.work.work("a", 1, Duration.ZERO));
    assertEquals(Set.of(CID), stage.work.takeChecks("b").hashed());

    Findings shallow = new Findings(Findings.Hashed.NO, true, false);
    stage.work.verify(List.of(new Command.Verify(CID, "b", true, null, shallow)));
    run(10, "a", "b", "c");
    assertEquals(1, stage.work.work("a", 1, Duration.ZERO).size());
  }

  @Test
  void work_hashPredatesTheDecision_requestsANewHash() throws InterruptedException {
    prefer("a", "b");
    stage.tell(CID, "b", Observation.PINNED);
    hash("b");
    run(10, "a", "b", "c");
    prefer("b");
    run(20, "a", "b", "c");
    assertEquals(List.of(), stage.work.work("a", 1, Duration.ZERO));
    PinChecks.Pending checks = stage.work.takeChecks("b");
    assertEquals(List.of(Set.of(CID), Set.of()), List.of(checks.cids().keySet(), checks.hashed()));

    Findings shallow = new Findings(Findings.Hashed.NO, true, false);
    stage.work.verify(List.of(new Command.Verify(CID, "b", true, null, shallow)));
    run(10, "a", "b", "c");
    assertEquals(List.of(), stage.work.work("a", 1, Duration.ZERO));
  }

  private static Peer onDaemon(String peer, String daemon) {
    return new Peer(
        peer, peer, daemon, List.of(), "", 100, 1, Map.of(), "1", Stage.START, Stage.START);
  }

  private PlacementStatus status(String peer) {
    return stage.pin(CID).placements().get(peer).status();
  }

  /// Polls, and returns whether the peer receives an unpin.
  private boolean unpins(String peer) throws InterruptedException {
    return stage.work.work(peer, 10, Duration.ZERO).stream()
        .anyMatch(pin -> pin.placements().get(peer).status().intent() == PinIntent.RELEASED);
  }

  @Test
  void move_newCopyIsNotOnDisk_keepsTheSource() throws InterruptedException {
    prefer("b");
    assertEquals(List.of("b", "a"), stage.pin(CID).allocations());
    assertTrue(stage.work.needsCheck("b", stage.pin(CID)));
    assertFalse(unpins("a"));
    stage.tell(CID, "b", Observation.PINNED);
    hash("b");
    run(10, "a");
    assertFalse(unpins("a"));
    run(10, "a", "b");
    assertTrue(unpins("a"));
  }

  @Test
  void unpin_keeperDiedWhileThePeerWasDown_isCancelled() throws InterruptedException {
    moveToB();
    run(60, "b");
    run(60);
    run(10, "a");
    assertFalse(unpins("a"));
    assertEquals(PlacementStatus.QUEUED, status("a"));
  }

  @Test
  void unpin_serverRestarted_waitsForTheKeepersHeartbeat() throws InterruptedException {
    moveToB();
    hash("b");
    run(40, "a", "b");
    stage.clock.advance(Duration.ofDays(1));
    stage = stage.reopen();
    run(10, "a");
    assertFalse(unpins("a"));
    run(10, "a", "b");
    assertTrue(unpins("a"));
  }

  @Test
  void unpin_keeperSuspectsLoss_isCancelledAndItsLatestPinsAreChecked()
      throws InterruptedException {
    moveToB();
    stage.work.heartbeat(Stage.peer("b", 100), report(1, 0));
    assertFalse(unpins("a"));
    assertEquals(PlacementStatus.QUEUED, status("a"));
    assertTrue(stage.work.needsCheck("b", stage.pin(CID)));
  }

  @Test
  void acknowledge_staleReportOfSurplusReplica_ordersNoUnpin() {
    long epoch = stage.pin(CID).placements().get("a").epoch();
    moveToB();
    assertEquals(
        List.of(new Outcome.Stale(PinIntent.RELEASED, 0)),
        stage.work.acknowledge(
            List.of(new Command.Acknowledge(CID, "a", epoch, Observation.PINNED, "", 0))));
  }

  @Test
  void sweep_preferredPeerReturns_keepsTheSubstituteUntilItHasHashedTheReplica()
      throws InterruptedException {
    run(320, "b");
    stage.tell(CID, "b", Observation.PINNED);
    long outdated = stage.work.confirmationId("a");
    for (int i = 0; i < 3; i++) {
      stage.work.heartbeat(Stage.peer("a", 100), report(0, outdated));
      run(10, "b");
    }
    assertEquals(Set.of("b"), stage.peers.confirmations().counted());
    assertFalse(unpins("b"));
    run(30, "a", "b");
    assertFalse(unpins("b"));
    assertEquals(Set.of(CID), stage.work.takeChecks("a").cids().keySet());
    hash("a");
    run(10, "a", "b");
    assertTrue(unpins("b"));
  }

  @Test
  void verify_pinOnAllPeers_isAdoptedByANewPeerButCheckedByARejoinedOne() {
    stage.want(owner, CID, Stage.everywhere());
    stage.peers.remove("c");
    stage.sweeps.removed("c");
    run(10, "a", "b");
    for (String peer : List.of("c", "d")) {
      stage.work.heartbeat(Stage.peer(peer, 100), HostReport.ofSession("new"));
      stage.work.verify(List.of(new Command.Verify(CID, peer, true)));
    }
    stage.sweep();
    assertEquals(PlacementStatus.PINNED, status("d"));
    assertEquals(PlacementStatus.QUEUED, status("c"));
    assertTrue(stage.work.needsCheck("c", stage.pin(CID)));
  }

  @Test
  void heartbeat_newDaemonId_withdrawsTheConfirmation() {
    stage.work.heartbeat(onDaemon("a", "new"), report(0, stage.work.confirmationId("a")));
    assertEquals(Set.of("b", "c"), stage.peers.confirmations().counted());
  }

  @Test
  void heartbeat_daemonOfAnotherPeer_disablesTheLaterClaim() {
    run(60, "b", "c");
    stage.work.heartbeat(onDaemon("b", "ipfs-a"), report(0, 0));
    run(20, "a");
    stage.work.heartbeat(onDaemon("b", "ipfs-a"), report(0, 0));
    assertEquals(Set.of("b"), stage.peers.outages().reasons().keySet());
    assertTrue(stage.peers.sharesDaemon("b"));
    assertTrue(otherServer().peers().sharesDaemon("b"));
    stage.peers.remove("a");
    stage.work.heartbeat(onDaemon("b", "ipfs-a"), report(0, 0));
    assertFalse(stage.peers.sharesDaemon("b"));
  }

  @Test
  void heartbeat_alternatingServers_completesOneConfirmation() {
    Peers other = new Peers(stage.registry, stage.settings, stage.clock);
    stage.clock.advance(Duration.ofSeconds(1));
    stage.work.heartbeat(Stage.peer("a", 100), report(1, 0));
    stage.clock.advance(Duration.ofSeconds(1));
    other.heartbeat(Stage.peer("a", 100), report(1, stage.work.confirmationId("a")));
    assertTrue(other.confirmations().hasConfirmedAll("a"));
  }

  @Test
  void heartbeat_anotherServerRemovedThePeer_isRejected() {
    otherServer().peers().remove("a");
    stage.clock.advance(Duration.ofSeconds(20));
    ProblemException rejected =
        assertThrows(
            ProblemException.class, () -> stage.work.heartbeat(Stage.peer("a", 100), report(0, 0)));
    assertEquals("peer_removed", rejected.problem().code());
    assertNull(stage.peers.find("a"));
    assertNull(otherServer().peers().find("a"));
  }

  @Test
  void start_recordOfAnOutdatedAgent_confirmsNoReplica() {
    ObjectNode record = StateJson.read(RecordKind.PEERS.get(stage.registry, "a"), ObjectNode.class);
    record.withObjectProperty("host").put("generation", -1);
    assertTrue(record.path("host").has("confirmed"));
    RecordKind.PEERS.put(stage.registry, "a", StateJson.write(record));

    stage = stage.reopen();

    assertTrue(stage.peers.hasOutdatedAgent("a"));
    assertFalse(stage.peers.confirmations().hasConfirmedAll("a"));
    run(30, "a");
    assertFalse(stage.peers.hasOutdatedAgent("a"));
    assertTrue(stage.peers.confirmations().hasConfirmedAll("a"));
  }

  private Services otherServer() {
    return Services.over(
        stage.store,
        stage.registry,
        ReadCache.NONE,
        stage.settings,
        Duration.ofDays(1),
        stage.clock,
        new SecureRandom());
  }

  @Test
  void acknowledge_repairFails_keepsTheDamagedReplicaUntilASubstituteExists()
      throws InterruptedException {
    run(40, "a", "b");
    stage.work.verify(List.of(new Command.Verify(CID, "a", false)));
    failRepair("a");
    assertEquals(List.of("b", "a"), stage.pin(CID).allocations());
    stage.tell(CID, "b", Observation.PINNED);
    hash("b");
    run(10, "a", "b");
    assertTrue(unpins("a"));
  }

  @Test
  void acknowledge_retriesOfTwoDamagedReplicasAlternate_allocatesAThirdPeer() {
    run(40, "a", "b");
    stage.work.verify(List.of(new Command.Verify(CID, "a", false)));
    failRepair("a");
    run(10, "a", "b", "c");
    stage.tell(CID, "a", Observation.PINNING);

    failRepair("b");

    assertEquals(List.of("c", "a", "b"), stage.pin(CID).allocations());
    assertEquals(PlacementStatus.PINNING, status("a"));
  }

  private void failRepair(String peer) {
    long epoch = stage.pin(CID).placements().get(peer).epoch();
    stage.work.acknowledge(
        List.of(
            new Command.Acknowledge(
                CID, peer, epoch, Observation.FAILED, "the replica is damaged: block", 0)));
  }
}
