package dev.pinfold.pins.work;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.Placement;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
public record ReportFilter(
    PinStore store, Predicate<String> hasLeftovers, Predicate<String> onlyMeasures) {

  private static final String MEASURING = "waiting for the agent to read the replica's blocks";

  private static final String UNMEASURED =
      "the replica is damaged: the agent did not measure its blocks";

  /// An earlier repetition of a report may be the retry of a request.
  private static final Duration MEASURE_TIMEOUT = Duration.ofMinutes(1);

  /// Turns an unmeasured pin into a progress report if it could justify an unpin. The size that
  /// follows completes the placement. If none arrives before the work is repeated, it fails.
  public List<Command.Acknowledge> measured(List<Command.Acknowledge> reports, Instant now) {
    Map<Command.Acknowledge, Pin> early =
        select(
            reports,
            report ->
                report.observation() == Observation.PINNED
                    && report.size() == 0
                    && onlyMeasures.test(report.peer()),
            (report, pin) -> needsSize(pin, report.peer()));
    return early.isEmpty()
        ? reports
        : reports.stream().map(report -> deferred(report, early.get(report), now)).toList();
  }

  private static Command.Acknowledge deferred(
      Command.Acknowledge report, @Nullable Pin pin, Instant now) {
    Placement placement = pin == null ? null : pin.placements().get(report.peer());
    if (placement == null) {
      return report;
    }
    boolean overdue =
        placement.error().equals(MEASURING)
            && !placement.observed().plus(MEASURE_TIMEOUT).isAfter(now);
    return new Command.Acknowledge(
        report.cid(),
        report.peer(),
        report.epoch(),
        overdue ? Observation.FAILED : Observation.PINNING,
        overdue ? UNMEASURED : MEASURING,
        0);
  }

  /// Returns the pins found at a daemon that must go through its work queue instead. If the peer
  /// has no placement of a pin on all peers, a sweep assigns it.
  public Set<Command.Verify> unchecked(List<Command.Verify> found) {
    return select(
            found,
            report ->
                report.held()
                    && (hasLeftovers.test(report.peer()) || onlyMeasures.test(report.peer())),
            (report, pin) ->
                onlyMeasures.test(report.peer())
                    ? needsSize(pin, report.peer())
                    : !pin.placements().containsKey(report.peer()))
        .keySet();
  }

  /// Returns the reports of wanted DAGs on peers that have no placement of them.
  public Set<Command.Verify> unassigned(List<Command.Verify> found) {
    return select(
            found,
            Command.Verify::held,
            (report, pin) ->
                !pin.isReleased()
                    && pin.mode() == PinMode.RECURSIVE
                    && !pin.placements().containsKey(report.peer()))
        .keySet();
  }

  /// An awaited size stays required until the placement fails, which allocates a substitute.
  /// Without a substitute, the next report is accepted: the agent scrubs only pinned placements.
  private static boolean needsSize(Pin pin, String peer) {
    Placement placement = pin.placements().get(peer);
    return replacesMeasuredReplica(pin)
        || (placement != null && placement.error().equals(MEASURING));
  }

  private static boolean replacesMeasuredReplica(Pin pin) {
    return pin.size() > 0
        && pin.replicationMax() > 0
        && pin.allocations().size() > pin.replicationMax();
  }

  /// Returns the `suspect` reports whose pins meet a condition. It reads no other pins.
  private <C extends Command> Map<C, Pin> select(
      List<C> reports, Predicate<C> suspect, BiPredicate<C, Pin> condition) {
    List<C> suspects = reports.stream().filter(suspect).toList();
    if (suspects.isEmpty()) {
      return Map.of();
    }
    List<@Nullable Pin> pins =
        PinBatches.abridged(store, suspects.stream().map(Command::cid).toList());
    Map<C, Pin> selected = new HashMap<>();
    for (int i = 0; i < pins.size(); i++) {
      Pin pin = pins.get(i);
      if (pin != null && condition.test(suspects.get(i), pin)) {
        selected.put(suspects.get(i), pin);
      }
    }
    return selected;
  }
}
