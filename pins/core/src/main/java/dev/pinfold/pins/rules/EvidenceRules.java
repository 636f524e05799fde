package dev.pinfold.pins.rules;

import dev.pinfold.model.Evidence;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Findings;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.assessment.Cause;
import java.time.Instant;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Maintains the [Evidence] of placements, after the other rules have computed a change.
///
/// An unfinished placement records whether its daemon pins the root, as long as the pin has direct
/// requests.
///
/// Only a pinned placement or root has the times of a hash and a sync. Damage stays across retries,
/// new epochs and a scheduled unpin, until the peer reports the replica as pinned. Content that was
/// never stored has lost no blocks, so its damage also ends when all local blocks are intact.
final class EvidenceRules {

  private EvidenceRules() {}

  /// Returns the change with the evidence that follows from a command.
  ///
  /// @param upgraded whether the store may contain [Evidence#root]
  static Change record(
      Change change, Command command, boolean upgraded, Instant now, long version) {
    Pin before = change.before();
    Pin after = change.after();
    if (before == null || after == null || !(change.outcome() instanceof Outcome.Done)) {
      return change;
    }
    boolean keepsRoots = upgraded && DirectRules.hasDirect(after);
    SortedMap<String, Placement> placements = null;
    for (var entry : after.placements().entrySet()) {
      String peer = entry.getKey();
      Evidence next =
          isRepaired(before, peer, command)
              ? Evidence.NONE
              : next(peer, before.placements().get(peer), entry.getValue(), command, now);
      Evidence root =
          keepsRoots
              ? root(peer, before.placements().get(peer), entry.getValue(), command, now)
              : null;
      if (root != null) {
        // Damage below the root does not concern direct requests.
        next = new Evidence(root.hashed(), root.synced(), next.damaged(), true);
      }

      if (!next.equals(entry.getValue().evidence())) {
        placements = placements == null ? new TreeMap<>(after.placements()) : placements;
        placements.put(peer, entry.getValue().with(next));
      }
    }
    return placements == null
        ? change
        : change.with(
            after.with(placements, after.status(), now, version),
            change.put(),
            change.removed(),
            change.events());
  }

  private static Evidence next(
      String peer, @Nullable Placement before, Placement after, Command command, Instant now) {
    Evidence old = before == null ? Evidence.NONE : before.evidence();
    if (after.status() != PlacementStatus.PINNED) {
      boolean found = after.status().intent() == PinIntent.HELD && reportsDamage(command, peer);
      return found || old.damaged() ? Evidence.DAMAGED : Evidence.NONE;
    }
    boolean wasPinned = before != null && before.status() == PlacementStatus.PINNED;
    Findings findings =
        switch (command) {
          // A repeated acknowledgement describes the same work as the first one.
          case Command.Acknowledge report when report.peer().equals(peer) && !wasPinned ->
              report.findings();
          case Command.Verify report when report.peer().equals(peer) -> report.findings();
          default -> null;
        };
    if (findings == null) {
      return wasPinned ? old : Evidence.NONE;
    }
    boolean hashed =
        findings.hashed() == Findings.Hashed.YES
            || (wasPinned && findings.hashed() == Findings.Hashed.UNSTATED);
    // The blocks that were just hashed may have been written again since an earlier sync.
    return wasPinned && !hashed
        ? old
        : new Evidence(hashed ? now : null, findings.synced() ? now : null, false);
  }

  /// Returns the evidence of an unfinished placement whose daemon pins the root, or null.
  private static @Nullable Evidence root(
      String peer, @Nullable Placement before, Placement after, Command command, Instant now) {
    if (before == null || after.status().isSettled() || after.status().intent() != PinIntent.HELD) {
      return null;
    }
    Evidence old = before.evidence();
    if (command instanceof Command.Verify report && report.peer().equals(peer) && !report.held()) {
      return null;
    }
    if (command instanceof Command.Acknowledge report && report.peer().equals(peer)) {
      Findings findings = report.findings();
      if (findings.rootBytes() > 0) {
        // Each progress report of one attempt repeats the finding.
        boolean repeated =
            old.root() && before.status() == PlacementStatus.PINNING && old.hashed() != null;
        return repeated ? old : new Evidence(now, findings.synced() ? now : null, false, true);
      }
      if (Cause.of(report.error()) == Cause.NO_ROOT || reportsDamage(command, peer)) {
        return null;
      }
    }
    // A change of the pin's mode queues a pinned placement again.
    return old.root()
        ? old
        : before.status().isSettled() ? new Evidence(null, null, false, true) : null;
  }

  private static boolean isRepaired(Pin pin, String peer, Command command) {
    Placement placement = pin.placements().get(peer);
    return command instanceof Command.Acknowledge report
        && report.peer().equals(peer)
        && report.observation() == Command.Observation.FAILED
        && report.findings().hashed() == Findings.Hashed.YES
        && placement != null
        && placement.evidence().damaged()
        && pin.size() == 0;
  }

  private static boolean reportsDamage(Command command, String peer) {
    return switch (command) {
      case Command.Acknowledge report ->
          report.peer().equals(peer)
              && report.observation() == Command.Observation.FAILED
              && PlacementRules.isDamage(report.error());
      case Command.Verify report ->
          report.peer().equals(peer) && !report.held() && report.findings().damaged();
      default -> false;
    };
  }
}
