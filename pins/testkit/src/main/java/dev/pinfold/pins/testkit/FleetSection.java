package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.hosts.PeerMode;
import dev.pinfold.pins.reconcile.ModeChanges;
import dev.pinfold.pins.reconcile.ModeChanges.DrainState;
import dev.pinfold.pins.reconcile.Obstacle;
import dev.pinfold.pins.reconcile.Rebalance;
import dev.pinfold.pins.reconcile.Reconciler;
import dev.pinfold.pins.reconcile.RepairLimits;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/// The base class of the sections that run the reconciler against [FakeHosts].
abstract class FleetSection extends ContractSection {

  static final int WINDOW = 4;

  final Registry registry = new MemoryRegistry();
  FakeHosts fleet;

  FleetSection(PinStoreContract contract) {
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

  Reconciler reconciler() {
    return fleet.services.reconciler();
  }

  void set(PeerMode mode, String... peers) {
    Stream.of(peers).forEach(peer -> reconciler().modes().set(peer, mode));
  }

  ModeChanges.Drain drain(String peer) {
    return Objects.requireNonNull(reconciler().modes().drain(peer));
  }

  void awaitSafe(String... peers) {
    fleet.until(() -> Stream.of(peers).allMatch(peer -> drain(peer).state() == DrainState.SAFE));
    assertTrue(fleet.isReplicated(peers));
  }

  void awaitBlocked(String peer, Obstacle.Reason reason) {
    fleet.until(() -> drain(peer).state() == DrainState.BLOCKED);
    assertEquals(List.of(reason), drain(peer).obstacles().stream().map(Obstacle::reason).toList());
  }

  void awaitRebalance(Rebalance.State state) {
    fleet.until(() -> reconciler().rebalancer().status().state() == state);
  }

  long queued(String peer) {
    return store.placementCounts(peer).getOrDefault(PlacementStatus.QUEUED, 0L);
  }

  List<Integer> sizes(String... peers) {
    return Stream.of(peers).map(peer -> fleet.host(peer).content.size()).toList();
  }
}
