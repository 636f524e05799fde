package dev.pinfold.pins.reconcile;

import dev.pinfold.pins.assessment.Assessment;
import dev.pinfold.pins.assessment.ClassReplicas;
import dev.pinfold.pins.assessment.Standing;

/// The order of the reconciler's work, lowest number first. The numbers are stored. Below [#MOVE],
/// the urgency of a repair is the number of live replicas in the pin's weakest class.
final class Urgency {

  static final int LAST_REPLICA = 1;

  /// The pin has all of its replicas.
  static final int MOVE = 5;

  /// No live peer has the content, so a substitute can only search the network.
  static final int SEARCH = 6;

  /// A drain waits for a copy that has started.
  static final int CONFIRMATION = 7;

  private Urgency() {}

  static int of(Assessment assessment) {
    if (assessment.peers(Standing.LIVE).isEmpty()) {
      return SEARCH;
    }
    int urgency = MOVE;
    for (ClassReplicas each : assessment.classes()) {
      if (!each.isComplete()) {
        urgency = Math.clamp(each.count(Standing.LIVE), LAST_REPLICA, Math.min(urgency, MOVE - 1));
      }
    }
    return urgency;
  }
}
