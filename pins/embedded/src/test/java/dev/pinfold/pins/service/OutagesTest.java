package dev.pinfold.pins.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Command.Observation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A dead daemon behind a live agent. One pin is on peer `a`, and `reallocate-after` is 5 minutes.
class OutagesTest {

  private static final Cid CID = Stage.cid(1);
  private static final Duration HEARTBEAT = Stage.SETTINGS.heartbeat();

  @TempDir Path directory;
  private Stage stage;

  @BeforeEach
  void open() {
    stage = new Stage(directory);
    stage.alive("a");
    Owner owner = stage.owners.create("o", Quota.UNLIMITED);
    stage.want(owner, CID, PinSpec.DEFAULT.toBuilder().replication(1, 1).build());
    stage.tell(CID, "a", Observation.PINNED);
    stage.alive("b");
    stage.sweep();
  }

  @AfterEach
  void close() {
    stage.close();
  }

  /// Lets time pass while the agent of `a` reports a dead daemon.
  private void downFor(Duration duration) {
    stage.daemonDown("a");
    for (long i = 0; i < duration.dividedBy(HEARTBEAT); i++) {
      stage.clock.advance(HEARTBEAT);
      stage.daemonDown("a");
      stage.alive("b");
      reallocate();
    }
  }

  private void reallocate() {
    stage.sweeps.checkPeers();
    stage.sweep();
  }

  private Peer peerA() {
    return Objects.requireNonNull(stage.peers.find("a"));
  }

  private Set<String> placed() {
    return stage.pin(CID).placements().keySet();
  }

  private PinStatus shownStatus() {
    return stage.peers.outages().status(stage.pin(CID));
  }

  private Placement placement(String peer) {
    return Objects.requireNonNull(stage.pin(CID).placements().get(peer));
  }

  @Test
  void reallocate_daemonReturnsAfterTakeover_keepsTheSubstitute() {
    downFor(Duration.ofMinutes(5));
    assertEquals(Set.of("a"), placed());
    assertEquals(Stage.START, stage.peers.downSince(peerA()));
    Placement shown = stage.peers.outages().placement("a", placement("a"));
    assertEquals(PlacementStatus.FAILED, shown.status());
    assertEquals("the peer's IPFS daemon is down: connection refused", shown.error());
    assertEquals(PinStatus.QUEUED, shownStatus());

    downFor(HEARTBEAT);
    assertEquals(Set.of("a", "b"), placed());
    stage.tell(CID, "b", Observation.PINNING);
    assertEquals(PinStatus.PINNING, shownStatus());
    stage.tell(CID, "b", Observation.PINNED);
    assertEquals(PinStatus.PINNED, shownStatus());

    stage.alive("a");
    reallocate();
    assertNull(stage.peers.downSince(peerA()));
    assertEquals(Map.of(), stage.peers.outages().reasons());
    assertEquals(List.of("b"), stage.pin(CID).allocations());
    assertEquals(PlacementStatus.UNPIN_QUEUED, placement("a").status());
  }

  @Test
  void aShortRecoveryRestartsTheTimeout() {
    downFor(Duration.ofMinutes(4));
    stage.alive("a");
    downFor(Duration.ofMinutes(4));
    assertEquals(Set.of("a"), placed());
  }

  @Test
  void theTimeoutContinuesAcrossAServerRestart() {
    downFor(Duration.ofMinutes(4));
    stage = stage.reopen();
    assertEquals(PinStatus.QUEUED, shownStatus());
    downFor(Duration.ofMinutes(2));
    assertEquals(Set.of("a", "b"), placed());
  }

  @Test
  void theTimeoutContinuesOnAnotherServer() {
    Peers other = new Peers(stage.registry, Stage.SETTINGS, stage.clock);
    downFor(Duration.ofMinutes(6));
    other.refresh();
    assertTrue(other.isLost(Objects.requireNonNull(other.find("a"))));
  }

  @Test
  void aDaemonThatRecoveredWhileTheServerWasStoppedKeepsItsPins() {
    downFor(Duration.ofMinutes(1));
    stage.clock.advance(Duration.ofHours(1));
    stage = stage.reopen();
    reallocate();
    stage.alive("a", "b");
    reallocate();
    assertEquals(Set.of("a"), placed());
  }

  @Test
  void aRestartDoesNotUnpinTheOnlyLiveCopy() {
    downFor(Duration.ofMinutes(5).plus(HEARTBEAT));
    stage.tell(CID, "b", Observation.PINNED);
    stage = stage.reopen();
    reallocate();
    assertEquals(PlacementStatus.PINNED, placement("b").status());
  }

  @Test
  void silenceAndADeadDaemonAreOneOutage() {
    stage.clock.advance(Duration.ofMinutes(3));
    assertEquals(PinStatus.QUEUED, shownStatus());
    downFor(Duration.ofMinutes(1));
    assertFalse(stage.peers.isLost(peerA()));
    stage.clock.advance(Duration.ofMinutes(2));
    assertTrue(stage.peers.isLost(peerA()));
  }
}
