package dev.pinfold.pins.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.hosts.PeerMode;
import dev.pinfold.pins.hosts.PeerSpace;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.space.CollectionGate;
import dev.pinfold.pins.space.CollectionScheduler;
import dev.pinfold.pins.space.FleetSpace;
import dev.pinfold.pins.space.ProtectedPins;
import dev.pinfold.pins.space.SpaceAlerts;
import dev.pinfold.pins.state.StateJson;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A peer has a capacity of 1,000 bytes unless a test sets another.
class FleetSpaceTest {
  private static final Cid CID = Stage.cid(1);
  private static final String TOO_LARGE = "not enough disk space: the content is too large";

  @TempDir Path directory;
  private Stage stage;

  @BeforeEach
  void open() {
    stage = new Stage(directory);
  }

  @AfterEach
  void close() {
    stage.close();
  }

  private void used(String id, long bytes) {
    used(id, bytes, 1_000);
  }

  private void used(String id, long bytes, long capacity) {
    stage.work.heartbeat(
        new Peer(
            id,
            id,
            "ipfs-" + id,
            List.of(),
            "",
            capacity - bytes,
            bytes,
            Map.of(),
            "1",
            Stage.START,
            Stage.START),
        "session");
  }

  private void want(int factor) {
    want(CID, factor);
  }

  private void want(Cid cid, int factor) {
    stage.want(
        stage.owners.ensure("alice"),
        cid,
        PinSpec.DEFAULT.toBuilder().replication(factor, factor).build());
  }

  private Placement on(String peer) {
    return on(CID, peer);
  }

  private Placement on(Cid cid, String peer) {
    return Objects.requireNonNull(stage.pin(cid).placements().get(peer), peer);
  }

  private void report(String peer, String error, long size) {
    report(CID, peer, error, size);
  }

  private void report(Cid cid, String peer, String error, long size) {
    stage.work.acknowledge(
        List.of(
            new Command.Acknowledge(
                cid,
                peer,
                on(cid, peer).epoch(),
                error.isEmpty() ? Observation.PINNED : Observation.FAILED,
                error,
                size)));
  }

  private PeerSpace space(String peer) {
    PeerSpace space = stage.peers.space(peer);
    space.refresh(stage.store, peer);
    return space;
  }

  private void settle() {
    while (stage.work.space().step() || stage.services.health().step()) {
      // Each step is one page.
    }
  }

  private CollectionScheduler scheduler() {
    settle();
    stage.work.space().collections().setWatermark(80);
    return stage.work.space().collections();
  }

  private @Nullable String offered(String peer) {
    return scheduler().heartbeat(peer, "", null, true);
  }

  private List<String> alerts() {
    return stage.work.space().alerts().stream().map(SpaceAlerts.Firing::name).toList();
  }

  @Test
  void roomExcludesAssignedBytesUntilAHeartbeatIncludesThem() {
    used("a", 0);
    used("b", 0);
    want(2);
    report("a", "", 300);
    assertEquals(700, space("b").room());
    report("b", "", 300);
    assertEquals(700, space("b").room());
    used("b", 300);
    assertEquals(700, space("b").room());
    assertEquals(300, space("b").allocatedBytes());
  }

  @Test
  void hugeFalseSizeUsesNoRoomOnOtherPeers() {
    used("a", 0);
    used("b", 0);
    want(2);
    report("a", "", 1L << 50);
    assertEquals(1_000, space("b").room());
    assertEquals(0, PeerSpace.bytesOf(stage.pin(CID), stage.peers::space));
  }

  @Test
  void failedWriteFillsThePeerAndMovesThePin() {
    used("a", 0);
    used("b", 500);
    want(1);
    report("a", "write /blocks/temp-1: no space left on device", 0);
    assertTrue(space("a").isFull());
    assertEquals(PlacementStatus.QUEUED, on("b").status());
  }

  @Test
  void repair_onAFullDisk_neverUsesUpItsAttempts() {
    used("a", 0);
    want(-1);
    for (int i = 0; i < 25; i++) {
      report("a", "the replica is damaged: write /blocks/temp-1: no space left on device", 0);
      assertNotNull(on("a").due());
    }
    assertEquals(25, on("a").attempts());
  }

  @Test
  void pinOnAllPeersWaitsOnAFullPeerUntilItHasSpace() throws InterruptedException {
    used("a", 1_000);
    want(-1);
    for (int i = 0; i < 25; i++) {
      assertEquals(1, stage.work.work("a", 10, Duration.ZERO).size());
      report("a", "not enough disk space: the peer is full", 0);
      stage.clock.advance(Duration.ofHours(1));
    }
    assertEquals(25, on("a").attempts());
    assertEquals(PinStatus.QUEUED, stage.pin(CID).status());
    used("a", 0);
    settle();
    assertEquals(PlacementStatus.QUEUED, on("a").status());
  }

  @Test
  void waitingPinIsRetriedOnlyOnAsManyPeersAsItNeeds() {
    used("a", 800);
    used("b", 900);
    want(1);
    for (String peer : List.of("a", "b")) {
      report(peer, "not enough disk space: the content needs more", 0);
    }
    used("a", 0);
    used("b", 0);
    settle();
    settle();
    assertEquals(
        List.of(PlacementStatus.QUEUED, PlacementStatus.FAILED),
        List.of(on("a").status(), on("b").status()));
  }

  @Test
  void waitingPinsAreRetriedOnlyIfTheyFitTogether() {
    used("a", 0);
    used("b", 900);
    List<Cid> measured = List.of(Stage.cid(2), Stage.cid(3), Stage.cid(4));
    for (Cid cid : measured) {
      want(cid, -1);
      report(cid, "a", "", 300);
      report(cid, "b", "not enough disk space: the content needs more", 0);
    }
    want(-1);
    report("b", "not enough disk space: the content needs more", 0);
    used("b", 300);
    settle();
    assertEquals(
        2,
        measured.stream().filter(cid -> on(cid, "b").status() == PlacementStatus.QUEUED).count());
    assertEquals(600, space("b").pendingBytes());
    assertEquals(PlacementStatus.FAILED, on("b").status());
  }

  @Test
  void unmeasuredPinsAreRetriedOnlyIfTheirRootsFitBesideMeasuredPins() {
    used("a", 0, 100 << 20);
    used("b", 99 << 20, 100 << 20);
    want(-1);
    report("a", "", 10 << 20);
    report("b", "not enough disk space: the content needs more", 0);
    List<Cid> unmeasured = List.of(Stage.cid(2), Stage.cid(3), Stage.cid(4));
    for (Cid cid : unmeasured) {
      want(cid, -1);
      report(cid, "b", "not enough disk space: the content needs more", 0);
    }
    used("b", 85 << 20, 100 << 20);
    settle();
    assertEquals(PlacementStatus.QUEUED, on("b").status());
    assertEquals(
        2,
        unmeasured.stream().filter(cid -> on(cid, "b").status() == PlacementStatus.QUEUED).count());
  }

  @Test
  void oversizedPinFailsOnlyWhenEveryPeerHasRejectedIt() {
    used("a", 0);
    used("b", 100);
    used("c", 200);
    want(1);
    for (String peer : List.of("a", "b", "c")) {
      assertEquals(PinStatus.QUEUED, stage.pin(CID).status());
      report(peer, TOO_LARGE, 0);
      assertFalse(space(peer).isFull());
    }
    assertEquals(PinStatus.FAILED, stage.pin(CID).status());
  }

  @Test
  void recountCorrectsTheCountersAfterEachRollback() {
    used("a", 0);
    want(1);
    report("a", "", 300);
    for (int i = 0; i < 2; i++) {
      stage.clock.advance(Duration.ofMinutes(1));
      used("a", 300);
      stage.database.transact(
          stage.database.access(),
          transaction -> {
            transaction.add("peer-bytes/a/1", -70);
            return true;
          });
      RecordKind.PEERS.update(
          stage.registry,
          "a",
          json ->
              StateJson.write(
                  StateJson.read(Objects.requireNonNull(json), ObjectNode.class).without("disk")));
      stage = stage.reopen();
      settle();
      assertEquals(300, space("a").allocatedBytes());
    }
  }

  @Test
  void collectionRunsOnOnePeerAtATimeAcrossARestart() {
    used("a", 900);
    used("b", 900);
    used("c", 790);
    assertNull(offered("c"));
    String id = Objects.requireNonNull(offered("a"));
    stage = stage.reopen();
    assertNull(offered("b"));
    assertEquals(id, offered("a"));
    assertNull(scheduler().heartbeat("a", id, "", true));
    assertNull(scheduler().heartbeat("b", "", null, false));
    assertNotNull(offered("b"));
  }

  @Test
  void collectionStartsBelowTheWatermarkIfItMakesRoomForAReplica() {
    used("a", 0);
    used("b", 700);
    want(1);
    report("a", "", 500);
    assertNull(offered("b"));
    stage.reconciler.modes().set("a", PeerMode.DRAINING);
    while (stage.reconciler.step()) {
      // Each step is one page.
    }
    assertNotNull(offered("b"));
  }

  /// Runs a collection on peer `a` that leaves `left` bytes, and waits for an hour.
  private void collect(long left) {
    String id = Objects.requireNonNull(offered("a"));
    used("a", left);
    assertNull(scheduler().heartbeat("a", id, "", true));
    stage.clock.advance(Duration.ofHours(1));
    used("a", left);
  }

  @Test
  void collection_garbageIsWrittenMeanwhile_repeatsUntilTwoResultsAgree() {
    used("a", 950);
    collect(820);
    collect(820);
    used("a", 950);

    collect(900);

    stage = stage.reopen();
    collect(820);
    collect(825);
    assertNull(offered("a"));
  }

  @Test
  void collectionIsRepeatedOnlyForNewGarbage() {
    used("a", 900);
    collect(900);
    collect(900);
    assertNull(offered("a"));
    used("a", 950);
    assertNotNull(offered("a"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void collection_newPinSharesItsBlocks_runsAgainOnlyIfTheDiskHasFilled(boolean filled) {
    used("a", 820);
    collect(820);
    collect(820);
    want(1);
    report("a", "", 300);

    used("a", filled ? 950 : 820);

    assertEquals(300, space("a").pinnedBytes());
    assertEquals(filled, offered("a") != null);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void collection_replicaIsUnpinnedAfterIt_runsAgainOnce(boolean beforeTheResult) {
    used("a", 600, 700);
    for (int i = 0; i < 2; i++) {
      assertNull(scheduler().heartbeat("a", Objects.requireNonNull(offered("a")), "", true));
      stage.clock.advance(Duration.ofHours(1));
      used("a", 600, 700);
    }
    stage.clock.advance(Duration.ofDays(1));
    used("a", 600);
    want(1);
    report("a", "", 300);
    used("a", 900);
    stage.service.release(stage.owners.ensure("alice"), CID);
    assertEquals(0, space("a").pinnedBytes());
    String first = Objects.requireNonNull(offered("a"));
    if (beforeTheResult) {
      stage.tell(CID, "a", Observation.UNPINNED);
    }
    assertNull(scheduler().heartbeat("a", first, "", true));
    stage.clock.advance(Duration.ofHours(1));
    used("a", 900);
    if (!beforeTheResult) {
      assertNull(offered("a"));
      stage.tell(CID, "a", Observation.UNPINNED);
    }

    assertEquals(300, scheduler().garbageBytes("a"));
    String second = Objects.requireNonNull(offered("a"));
    used("a", 600, 700);
    assertNull(scheduler().heartbeat("a", second, "", true));
    stage.clock.advance(Duration.ofHours(1));
    used("a", 600, 700);
    assertNull(offered("a"));
  }

  @Test
  void collection_clockIsCorrectedMeanwhile_restsOnlyAsAfterAnyFailure() {
    stage.clock.jump(Duration.ofDays(365));
    used("a", 900);
    String id = Objects.requireNonNull(offered("a"));
    stage.clock.jump(Duration.ofDays(-365));
    used("a", 900);
    assertNull(scheduler().heartbeat("a", id, null, true));

    stage.clock.advance(Duration.ofMinutes(10));
    used("a", 900);

    assertNotNull(offered("a"));
  }

  @Test
  void leaseOfASilentPeerExpires() {
    used("a", 900);
    assertNotNull(offered("a"));
    stage.clock.advance(Duration.ofMinutes(11));
    used("b", 900);
    assertNull(offered("b"));
    assertNotNull(offered("b"));
  }

  @Test
  void collectionWaitsWhileUnpinsAreHeld() {
    used("a", 900);
    RestoreMark.set(stage.registry, Stage.START);
    stage = stage.reopen();
    assertNull(offered("a"));
    stage.work.restoreMark().releaseUnpins();
    assertNotNull(offered("a"));
  }

  @Test
  void unavailablePinIsProtectedAndStopsNoCollection() {
    used("b", 0);
    want(1);
    report("b", "", 100);
    used("a", 900);
    assertEquals(Set.of(), protectedOn("a"));
    stage.daemonDown("b");
    assertNotNull(offered("a"));
    assertEquals(Set.of(CID), protectedOn("a"));
  }

  private Set<Cid> protectedOn(String peer) {
    settle();
    ProtectedPins list = new ProtectedPins(stage.store, stage.services.health());
    Set<Cid> cids = new HashSet<>();
    String after = null;
    do {
      ProtectedPins.Page page = list.page(peer, after);
      page.pins().forEach(pin -> cids.add(pin.cid()));
      after = page.next();
    } while (after != null);
    return cids;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void unfinishedPinsAreProtectedExceptWhereTheyDoNotFit(boolean countHealth) {
    if (!countHealth) {
      stage.services.health().disable();
    }
    used("a", 0);
    used("b", 0);
    Cid retried = Stage.cid(2);
    Cid waiting = Stage.cid(3);
    Cid oversized = Stage.cid(4);
    List.of(CID, retried, waiting, oversized).forEach(cid -> want(cid, 2));
    report(CID, "a", "", 100);
    report(CID, "b", "", 100);
    report(retried, "a", "no progress", 0);
    report(waiting, "a", "not enough disk space: the content needs more", 0);
    report(oversized, "a", TOO_LARGE, 0);
    report(oversized, "b", TOO_LARGE, 0);
    used("a", 1_000);
    used("c", 0);

    assertEquals(Set.of(retried), protectedOn("a"));
    assertEquals(Set.of(retried, waiting), protectedOn("b"));
    assertEquals(Set.of(retried, waiting), protectedOn("c"));
  }

  @Test
  void pauseWithdrawsACollectionAndSurvivesARestart() {
    used("a", 900);
    String id = Objects.requireNonNull(offered("a"));
    new CollectionGate(stage.registry).pause(stage.clock.instant());
    assertNull(scheduler().heartbeat("a", id, null, true));
    stage = stage.reopen();
    assertNull(offered("a"));
    assertTrue(stage.work.space().alerts().toString().contains("peer gc --resume"));
    new CollectionGate(stage.registry).resume();
    assertNotNull(offered("a"));
  }

  @Test
  void agentWithoutTheCheckGetsNoCollectionAndAnAlertSaysSo() {
    used("a", 900);
    new CollectionGate(stage.registry).report("a", false);
    assertNull(offered("a"));
    assertTrue(stage.work.space().alerts().toString().contains("upgrade the agent"));
    used("b", 900);
    assertNotNull(offered("b"));
  }

  @Test
  void requestThatIsRefusedForSpaceStartsACollectionBelowTheWatermark() {
    used("a", 0);
    used("b", 700);
    want(1);
    report("a", "", 500);
    assertNull(offered("b"));

    ProblemException refusal = assertThrows(ProblemException.class, () -> want(2));

    assertEquals("not_enough_peers", refusal.problem().code());
    assertNotNull(offered("b"));
  }

  @Test
  void refusalOnAnotherServerStartsACollectionBelowTheWatermark() {
    used("a", 500);
    assertNull(offered("a"));
    stage.peers.space("a").reject(stage.clock.instant());
    settle();
    stage = stage.reopen();
    assertFalse(space("a").hasRejected());
    assertNotNull(offered("a"));
  }

  @Test
  void garbageAlertFiresOnlyWithoutScheduledCollection() {
    used("a", 849);
    assertEquals(List.of(), alerts());
    used("a", 850);
    assertEquals(List.of("peer_nearly_full", "peer_garbage"), alerts());
    scheduler();
    assertEquals(List.of("peer_nearly_full"), alerts());
  }

  @Test
  void forecastExtrapolatesTheGrowthAcrossARestart() {
    for (int day = 1; day <= 3; day++) {
      stage.clock.advance(Duration.ofDays(1));
      used("a", 100L * day);
      settle();
    }
    stage = stage.reopen();
    assertEquals(
        new FleetSpace.Forecast(100, Stage.START.plus(Duration.ofDays(10))),
        stage.work.space().forecast());
    assertEquals(List.of("fleet_filling"), alerts());
  }
}
