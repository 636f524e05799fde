package dev.pinfold.pins.reconcile;

import dev.pinfold.model.Pin;

/// The order of the reconciler's work, lowest number first. The numbers are stored. Below [#MOVE],
/// the urgency of a repair is the pin's number of live replicas.
final class Urgency {

  static final int LAST_REPLICA = 1;

  /// The pin has all of its replicas.
  static final int MOVE = 5;

  /// No live peer has the content, so a substitute can only search the network.
  static final int SEARCH = 6;

  /// A drain waits for a copy that has started.
  static final int CONFIRMATION = 7;

  private Urgency() {}

  static int of(Pin pin, int liveReplicas) {
    if (liveReplicas == 0) {
      return SEARCH;
    }
    return liveReplicas >= pin.replicationMax() ? MOVE : Math.min(liveReplicas, MOVE - 1);
  }
}
