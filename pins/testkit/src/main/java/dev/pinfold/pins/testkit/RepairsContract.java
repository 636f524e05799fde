package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.health.PinHealth;
import dev.pinfold.pins.hosts.PeerMode;
import dev.pinfold.pins.reconcile.ModeChanges;
import dev.pinfold.pins.reconcile.ModeChanges.DrainState;
import dev.pinfold.pins.reconcile.Obstacle;
import dev.pinfold.pins.reconcile.OutageImpact;
import dev.pinfold.pins.reconcile.Rebalance;
import dev.pinfold.pins.reconcile.Reconciler;
import dev.pinfold.pins.reconcile.RepairLimits;
import dev.pinfold.pins.service.RestoreMark;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Repairs, drains and rebalancing on a store, judged by the content of [FakeHosts].
abstract class RepairsContract extends ContractSection {

  private static final int WINDOW = 4;

  private final Registry registry = new MemoryRegistry();
  private FakeHosts fleet;

  RepairsContract(PinStoreContract contract) {
    super(contract);
  }

  @BeforeEach
  void startFleet() {
    fleet = new FakeHosts(store, registry, clock, new RepairLimits(WINDOW, 1 << 20, 25));
  }

  @AfterEach
  void stopFleet() {
    fleet.close();
  }

  private Reconciler reconciler() {
    return fleet.services.sweeps().reconciler();
  }

  private void set(PeerMode mode, String... peers) {
    Stream.of(peers).forEach(peer -> reconciler().modes().set(peer, mode));
  }

  private ModeChanges.Drain drain(String peer) {
    return Objects.requireNonNull(reconciler().modes().drain(peer));
  }

  private void awaitSafe(String... peers) {
    fleet.until(() -> Stream.of(peers).allMatch(peer -> drain(peer).state() == DrainState.SAFE));
    assertTrue(fleet.isReplicated(peers));
  }

  private void awaitBlocked(String peer, Obstacle.Reason reason) {
    fleet.until(() -> drain(peer).state() == DrainState.BLOCKED);
    assertEquals(List.of(reason), drain(peer).obstacles().stream().map(Obstacle::reason).toList());
  }

  private void awaitRebalance(Rebalance.State state) {
    fleet.until(() -> reconciler().rebalancer().status().state() == state);
  }

  private long queued(String peer) {
    return store.placementCounts(peer).getOrDefault(PlacementStatus.QUEUED, 0L);
  }

  private List<Integer> sizes(String... peers) {
    return Stream.of(peers).map(peer -> fleet.host(peer).content.size()).toList();
  }

  @Test
  void repair_twoServersAndAFailover_keepsTheOrderAndTheLimit() {
    fleet.join("r", "a", "b", "c", "d");
    fleet.pin(8, 3, "a", "c", "d");
    List<Cid> last = fleet.pin(6, 3, "a", "b", "c");
    set(PeerMode.CORDONED, "d");
    fleet.join("r", "spare");
    fleet.host("spare").working = false;
    fleet.stop("a", "b");
    fleet.run(8);
    assertEquals(WINDOW, queued("spare"));

    fleet.failOver();
    fleet.addServer();
    fleet.run(8);
    assertEquals(WINDOW, queued("spare"));
    fleet.host("spare").working = true;
    fleet.until(() -> fleet.copied == 14);
    List<Boolean> urgent = fleet.host("spare").content.stream().map(last::contains).toList();
    assertTrue(urgent.lastIndexOf(true) < 2 * WINDOW, urgent.toString());
  }

  @Test
  void repair_byteLimit_copiesLargePinsAloneAndLetsNewPinsPass() {
    fleet.services.peers().limitRepairs(new RepairLimits(WINDOW, FakeHosts.PIN_BYTES / 2, 25));
    fleet.join("r", "a", "b", "c");
    List<Cid> cids = fleet.pin(3, 2, "a", "b");
    fleet.host("c").working = false;
    fleet.stop("a");
    fleet.run(8);
    assertEquals(1, queued("c"));
    Pin copy =
        cids.stream()
            .map(this::pin)
            .filter(pin -> pin.placements().containsKey("c"))
            .findFirst()
            .orElseThrow();
    assertEquals(RequestId.RETENTION_OWNER, fleet.services.work().assignment("c", copy).owner());
    fleet.host("c").working = true;
    fleet.until(fleet::isReplicated);
  }

  @Test
  void repair_manyPeersDown_copiesOnlyLastReplicasUntilTheOverride() {
    fleet.join("r", "a", "b", "c", "d", "e", "f");
    Cid last = fleet.pin(1, 2, "a", "d").getFirst();
    Cid two = fleet.pin(1, 3, "b", "d", "e").getFirst();
    Cid none = fleet.pin(1, 1, "c").getFirst();
    fleet.stop("a", "b", "c");
    fleet.run(10);
    assertEquals(Set.of("a", "b", "c"), reconciler().status().suspended());
    assertEquals(List.of(2L, 2L), List.of(fleet.copies(last), fleet.copies(two)));
    assertEquals(List.of("c"), pin(none).allocations());
    assertEquals(0, reconciler().pending());

    reconciler().modes().resumeRepairs();
    fleet.failOver();
    fleet.until(() -> fleet.copies(two) == 3);
    Stream.of("a", "b", "c").forEach(peer -> fleet.host(peer).up = true);
    fleet.run(2);
    fleet.stop("a", "b", "c");
    fleet.until(() -> reconciler().status().suspended().size() == 3);
  }

  @Test
  void maintenance_peerStaysDown_isRepairedOnlyAfterTheDeadline() {
    fleet.join("r", "a", "b", "c");
    fleet.pin(2, 2, "a", "b");
    reconciler().modes().maintain("a", clock.instant().plusSeconds(12));
    fleet.pin(1, 2, "a");
    assertEquals(List.of(2), sizes("a"));
    fleet.stop("a");
    fleet.failOver();
    fleet.run(9);
    assertEquals(0, fleet.copied);
    fleet.until(fleet::isReplicated);
    assertEquals(PeerMode.ACTIVE, fleet.services.peers().mode("a"));
  }

  @Test
  void drain_twoPeersAcrossAFailover_isSafeOnlyAfterTheCopiesAreSynced() {
    fleet.join("r", "a", "b");
    fleet.pin(6, 2, "a", "b");
    fleet.pin(1, -1);
    set(PeerMode.DRAINING, "a", "b");
    awaitBlocked("a", Obstacle.Reason.NO_TARGET);

    fleet.join("r", "c", "d");
    fleet.host("d").syncing = false;
    fleet.failOver();
    fleet.until(() -> fleet.copied == 14);
    fleet.run(3);
    assertEquals(DrainState.COPYING, drain("a").state());
    fleet.host("d").syncing = true;
    awaitSafe("a", "b");
    fleet.until(() -> sizes("a", "b").equals(List.of(0, 0)));
    assertEquals(14, fleet.copied);
  }

  @Test
  void drain_deadPeer_isBlockedOnlyByItsLastReplicas() {
    fleet.join("r", "a", "b", "c", "d");
    fleet.pin(3, 2, "a", "c");
    List<Cid> only = fleet.pin(1, 1, "b");
    assertEquals(
        new OutageImpact(only, 3, null),
        OutageImpact.of(store, List.of("a", "b"), Set.of("a", "b", "c", "d"), null));
    fleet.stop("a");
    set(PeerMode.DRAINING, "a");
    awaitSafe("a");

    fleet.stop("b");
    fleet.run(4);
    set(PeerMode.DRAINING, "b");
    awaitBlocked("b", Obstacle.Reason.NO_SOURCE);
    fleet.host("b").up = true;
    awaitSafe("a", "b");
  }

  @Test
  void drain_unpinsAreHeld_isSafeUntilTheNewHolderFails() {
    fleet.join("r", "a", "b");
    fleet.pin(2, 1, "a");
    RestoreMark.set(registry, clock.instant());
    fleet.failOver();
    set(PeerMode.DRAINING, "a");
    awaitSafe("a");
    assertEquals(List.of(2, 2), sizes("a", "b"));
    fleet.stop("b");
    awaitBlocked("a", Obstacle.Reason.PEER_DOWN);
  }

  @Test
  void drain_stalledTargetThenUndo_reportsItAndCancelsTheCopies() {
    fleet.join("r", "a");
    fleet.pin(4, 1);
    fleet.join("r", "b");
    fleet.host("b").working = false;
    set(PeerMode.DRAINING, "a");
    fleet.until(() -> !drain("a").obstacles().isEmpty());
    assertEquals(Obstacle.Reason.SLOW, drain("a").obstacles().getFirst().reason());
    assertEquals(WINDOW / 2, queued("b"));

    set(PeerMode.ACTIVE, "a");
    fleet.until(() -> queued("b") == 0 && reconciler().pending() == 0);
    assertEquals(List.of(4, 0), sizes("a", "b"));
  }

  @Test
  void rebalance_rateLimitAndFailover_movesWhatTheDryRunPlanned() {
    fleet.join("r", "a", "b");
    fleet.pin(9, 2);
    fleet.join("r", "c");
    assertEquals(6, reconciler().rebalancer().plan().pins());
    reconciler().rebalancer().start(FakeHosts.PIN_BYTES / 2, false);
    fleet.run(4);
    assertEquals(2, fleet.copied);

    fleet.host("c").working = false;
    fleet.run(2);
    fleet.failOver();
    fleet.run(2);
    fleet.host("c").working = true;
    awaitRebalance(Rebalance.State.DONE);
    fleet.until(() -> sizes("a", "b", "c").equals(List.of(6, 6, 6)));
    assertEquals(6, fleet.copied);
  }

  @Test
  void rebalance_continuous_respectsRacksPreferencesAndRepairs() {
    fleet.join("east", "a");
    fleet.join("west", "b");
    fleet.pin(4, 2);
    List<Cid> preferring = fleet.pin(4, 2, "b");
    reconciler().rebalancer().start(0, true);
    awaitRebalance(Rebalance.State.DONE);

    reconciler().modes().maintain("a", clock.instant().plus(Duration.ofDays(1)));
    fleet.stop("a");
    fleet.until(() -> fleet.services.health().counts().of(PinHealth.UNDER_REPLICATED) > 0);
    fleet.join("west", "c");
    awaitRebalance(Rebalance.State.PAUSED);
    assertEquals(0, fleet.copied);

    fleet.host("a").up = true;
    set(PeerMode.ACTIVE, "a");
    awaitRebalance(Rebalance.State.DONE);
    fleet.run(35);
    assertEquals(List.of(8, 4, 4), sizes("a", "b", "c"));
    assertEquals(Set.copyOf(preferring), fleet.host("b").content);
    assertEquals(4, fleet.copied);
  }
}
