package dev.pinfold.pins.rules;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.Placement;
import dev.pinfold.pins.assessment.Assessment;
import dev.pinfold.pins.assessment.Standing;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Decides whether a peer may unpin content that is still wanted. It may only if each storage class
/// of the pin has as many confirmed replicas on other peers as its maximum replication factor.
///
/// The rule applies to placements of every status, because a daemon can have content that it has
/// not reported. It is checked when an unpin is scheduled, and again when the unpin is handed out,
/// which can be days later.
public final class SurplusRule {

  /// The decision on an unpin.
  public enum Verdict {
    /// Enough other replicas are on disk.
    PROCEED,
    /// Enough other replicas are confirmed, but their peers have yet to hash or sync them.
    WAIT,
    /// The replica is needed again.
    KEEP
  }

  private SurplusRule() {}

  /// Returns whether a peer is scheduled to unpin content that other peers keep.
  public static boolean isLeaving(Pin pin, String peer) {
    Placement placement = pin.placements().get(peer);
    return placement != null
        && placement.status().intent() == PinIntent.RELEASED
        && !pin.isReleased()
        && !pin.isSharded()
        && !OverQuota.hasFailed(pin);
  }

  /// Returns whether any peer is scheduled to unpin a surplus replica.
  static boolean hasLeaving(Pin pin) {
    return pin.placements().keySet().stream().anyMatch(peer -> isLeaving(pin, peer));
  }

  /// Decides whether the unpin of a [leaving][#isLeaving] peer may be handed out now.
  ///
  /// @param decided the time at which the unpin was scheduled
  public static Verdict judge(Assessment assessment, String peer, Instant decided) {
    if (isNeeded(assessment, peer)) {
      return Verdict.KEEP;
    }
    // A peer that is not live may share its daemon with one of the others.
    return assessment.suffice(assessment.safeAfter(decided), peer)
            && assessment.isLive(peer)
            && assessment.checksToUnpin(peer, decided).isEmpty()
        ? Verdict.PROCEED
        : Verdict.WAIT;
  }

  /// Returns the peers whose scheduled unpins have lost their justification. A peer that is down is
  /// included only while it is draining, so that it is no longer reported as safe to remove.
  static List<String> reclaimed(Assessment assessment) {
    return assessment.leaving().stream()
        .filter(peer -> assessment.isLive(peer) || assessment.topology().isDraining(peer))
        .filter(peer -> isNeeded(assessment, peer))
        .toList();
  }

  /// Returns those of the `current` peers that must keep the pin although they were not chosen.
  static List<String> retained(Assessment assessment, List<String> current, List<String> chosen) {
    List<String> keepers =
        assessment.peers(Standing.CONFIRMED).stream().filter(current::contains).toList();
    List<String> retained = new ArrayList<>();
    for (String peer : current.reversed()) {
      if (!chosen.contains(peer)) {
        List<String> others = keepers.stream().filter(other -> !other.equals(peer)).toList();
        if (assessment.suffice(others, peer)) {
          keepers = others;
        } else {
          retained.addFirst(peer);
        }
      }
    }
    return retained;
  }

  private static boolean isNeeded(Assessment assessment, String leaving) {
    return !assessment.suffice(assessment.peers(Standing.CONFIRMED), leaving);
  }
}
