package dev.pinfold.pins.reconcile;

import dev.pinfold.model.Pin;
import dev.pinfold.pins.allocation.JoinGracePeriod;
import dev.pinfold.pins.assessment.ReplicaCheck;
import dev.pinfold.pins.hosts.PeerModes;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;

/// The reconciler's access to the peers, which a higher package tracks. Thread-safe.
public interface Fleet {

  Instant now();

  FleetState state();

  /// Reads the counters of the peers that take part in a rebalance.
  List<Balance.Load> loads();

  RepairLimits limits();

  JoinGracePeriod gracePeriod();

  PeerModes.Setting setting(String peer);

  void changeMode(String peer, UnaryOperator<PeerModes.Setting> change);

  /// Reads the changes that other servers have made to the peers.
  void refresh();

  /// Returns whether every server has had time to [#refresh] since a change.
  boolean isKnownToAllServers(Instant changed);

  /// Returns, once, whether another server has heard from a peer that seemed silent here.
  boolean takeReappeared(String peer);

  /// Returns, once, whether a peer that some pin needed can accept replicas again.
  boolean takeReturned();

  /// Asks a peer to check its replicas of some pins.
  void requestChecks(ReplicaCheck check, List<Pin> pins);

  /// Returns whether unpins are held after a restore.
  boolean holdsUnpins();
}
