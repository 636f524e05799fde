package dev.pinfold.pins.work;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.rules.PinRules;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Fails the pins whose CID was denied while they were waiting. It unpins nothing, and a `pinned`
/// pin is still repaired, so that a mistaken rule loses no content before the operator purges it.
public record DeniedWork(PinStore store, Predicate<Cid> denied) {

  /// Fails the work on a denied pin.
  public WorkGates.@Nullable Verdict judge(String peer, Pin pin) {
    return isWaiting(pin, peer) && denied.test(pin.cid())
        ? new WorkGates.Verdict(PinRules.DENIED)
        : null;
  }

  /// Turns the reports on denied fetches that were already running into failures.
  public List<Command.Acknowledge> screened(List<Command.Acknowledge> reports) {
    return reports.stream()
        .map(
            report ->
                stops(report.cid(), report.peer())
                    ? failure(report.cid(), report.peer(), report.epoch())
                    : report)
        .toList();
  }

  /// Returns whether a peer must not complete a pin. Reads the store only for a denied CID.
  public boolean stops(Cid cid, String peer) {
    return denied.test(cid) && isWaiting(store.pin(cid), peer);
  }

  private static boolean isWaiting(@Nullable Pin pin, String peer) {
    if (pin == null || pin.status() == PinStatus.PINNED) {
      return false;
    }
    Placement placement = pin.placements().get(peer);
    return placement == null
        || (placement.status().intent() == PinIntent.HELD
            && placement.status() != PlacementStatus.PINNED);
  }

  private static Command.Acknowledge failure(Cid cid, String peer, long epoch) {
    return new Command.Acknowledge(cid, peer, epoch, Observation.FAILED, PinRules.DENIED, 0);
  }
}
