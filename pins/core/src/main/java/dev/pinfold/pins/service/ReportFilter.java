package dev.pinfold.pins.service;

import dev.pinfold.model.Pin;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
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
/// @param onlyMeasures selects the peers whose agents use protocol version 2. Such an agent hashes
///     nothing on request, but can measure a pin only if all of its blocks exist
record ReportFilter(
    PinStore store, Predicate<String> hasLeftovers, Predicate<String> onlyMeasures) {

  private static final String MEASURING = "waiting for the agent to read the replica's blocks";

  /// Turns an unmeasured pin into a progress report if it could justify an unpin. The size that
  /// follows completes the placement.
  List<Command.Acknowledge> measured(List<Command.Acknowledge> reports) {
    Set<Command.Acknowledge> early =
        select(
            reports,
            report ->
                report.observation() == Observation.PINNED
                    && report.size() == 0
                    && onlyMeasures.test(report.peer()),
            (_, pin) -> replacesMeasuredReplica(pin));
    return reports.stream()
        .map(
            report ->
                early.contains(report)
                    ? new Command.Acknowledge(
                        report.cid(),
                        report.peer(),
                        report.epoch(),
                        Observation.PINNING,
                        MEASURING,
                        0)
                    : report)
        .toList();
  }

  /// Returns the pins found at a daemon that must go through its work queue instead. If the peer
  /// has no placement of a pin on all peers, a sweep assigns it.
  Set<Command.Verify> unchecked(List<Command.Verify> found) {
    return select(
        found,
        report ->
            report.held() && (hasLeftovers.test(report.peer()) || onlyMeasures.test(report.peer())),
        (report, pin) ->
            onlyMeasures.test(report.peer())
                ? replacesMeasuredReplica(pin)
                : !pin.placements().containsKey(report.peer()));
  }

  private static boolean replacesMeasuredReplica(Pin pin) {
    return pin.size() > 0
        && pin.replicationMax() > 0
        && pin.allocations().size() > pin.replicationMax();
  }

  /// Returns the `suspect` reports whose pins meet a condition. It reads no other pins.
  private <C extends Command> Set<C> select(
      List<C> reports, Predicate<C> suspect, BiPredicate<C, Pin> condition) {
    List<C> suspects = reports.stream().filter(suspect).toList();
    if (suspects.isEmpty()) {
      return Set.of();
    }
    List<@Nullable Pin> pins =
        PinBatches.abridged(store, suspects.stream().map(Command::cid).toList());
    Set<C> selected = new HashSet<>();
    for (int i = 0; i < pins.size(); i++) {
      Pin pin = pins.get(i);
      if (pin != null && condition.test(suspects.get(i), pin)) {
        selected.add(suspects.get(i));
      }
    }
    return selected;
  }
}
