package dev.pinfold.pins.work;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Holds back the reports of replicas that rest only on a daemon's list of pins, where the blocks
/// may be gone.
///
/// @param hasLeftovers selects the peers whose agents hash each pin that is assigned to them
public record ReportFilter(PinStore store, Predicate<String> hasLeftovers) {

  /// Returns the pins found at a daemon that must go through its work queue instead. If the peer
  /// has no placement of a pin on all peers, a sweep assigns it.
  public Set<Command.Verify> unchecked(List<Command.Verify> found) {
    return select(
        found,
        report -> report.held() && hasLeftovers.test(report.peer()),
        (report, pin) -> !pin.placements().containsKey(report.peer()));
  }

  /// Returns the reports of wanted DAGs on peers that have no placement of them.
  public Set<Command.Verify> unassigned(List<Command.Verify> found) {
    return select(
        found,
        Command.Verify::held,
        (report, pin) ->
            !pin.isReleased()
                && pin.mode() == PinMode.RECURSIVE
                && !pin.placements().containsKey(report.peer()));
  }

  /// Returns the `suspect` reports whose pins meet a condition. It reads no other pins.
  private Set<Command.Verify> select(
      List<Command.Verify> reports,
      Predicate<Command.Verify> suspect,
      BiPredicate<Command.Verify, Pin> condition) {
    List<Command.Verify> suspects = reports.stream().filter(suspect).toList();
    if (suspects.isEmpty()) {
      return Set.of();
    }
    List<@Nullable Pin> pins =
        PinBatches.abridged(store, suspects.stream().map(Command::cid).toList());
    Set<Command.Verify> selected = new HashSet<>();
    for (int i = 0; i < pins.size(); i++) {
      Pin pin = pins.get(i);
      if (pin != null && condition.test(suspects.get(i), pin)) {
        selected.add(suspects.get(i));
      }
    }
    return Collections.unmodifiableSet(selected);
  }
}
