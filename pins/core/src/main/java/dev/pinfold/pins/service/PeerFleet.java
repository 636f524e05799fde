package dev.pinfold.pins.service;

import dev.pinfold.model.Pin;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.allocation.JoinGracePeriod;
import dev.pinfold.pins.assessment.ReplicaCheck;
import dev.pinfold.pins.hosts.PeerMode;
import dev.pinfold.pins.hosts.PeerModes;
import dev.pinfold.pins.hosts.PeerSpace;
import dev.pinfold.pins.reconcile.Balance;
import dev.pinfold.pins.reconcile.Fleet;
import dev.pinfold.pins.reconcile.FleetState;
import dev.pinfold.pins.reconcile.RepairLimits;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/// Gives the reconciler access to the peers of one store.
record PeerFleet(Peers peers, PinStore store) implements Fleet {

  @Override
  public Instant now() {
    return peers.now();
  }

  @Override
  public FleetState state() {
    return peers.fleetState();
  }

  @Override
  public RepairLimits limits() {
    return peers.repairLimits();
  }

  @Override
  public JoinGracePeriod gracePeriod() {
    return peers.gracePeriod();
  }

  @Override
  public PeerModes.Setting setting(String peer) {
    return peers.setting(peer);
  }

  @Override
  public void changeMode(String peer, UnaryOperator<PeerModes.Setting> change) {
    peers.changeMode(peer, change);
  }

  @Override
  public void refresh() {
    peers.refresh();
  }

  @Override
  public boolean isKnownToAllServers(Instant changed) {
    return peers.isKnownToAllServers(changed);
  }

  @Override
  public boolean takeReappeared(String peer) {
    return peers.takeReappeared(peer);
  }

  @Override
  public boolean takeReturned() {
    return peers.takeReturned();
  }

  @Override
  public void requestChecks(ReplicaCheck check, List<Pin> pins) {
    peers.checks().requestUnlessPending(check, pins);
  }

  @Override
  public boolean holdsUnpins() {
    return new RestoreMark(peers.registry()).holdsUnpins();
  }

  @Override
  public List<Balance.Load> loads() {
    Set<String> eligible = peers.candidates().eligible("");
    List<Balance.Load> loads = new ArrayList<>();
    for (Peer peer : peers.all()) {
      String id = peer.id();
      PeerSpace space = peers.space(id);
      long capacity = space.capacityBytes();
      boolean full = space.isFull() && peers.isAvailable(id) && peers.mode(id) == PeerMode.ACTIVE;
      if (capacity > 0 && (full || eligible.contains(id))) {
        space.refresh(store, id);
        loads.add(new Balance.Load(id, capacity, space.allocatedBytes()));
      }
    }
    return loads;
  }
}
