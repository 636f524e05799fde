package dev.pinfold.pins.work;

import dev.pinfold.model.Pin;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.assessment.Cause;
import dev.pinfold.pins.rules.PlacementRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Keeps peers from fetching content outside its storage classes, and ends the fruitless fetches of
/// draining peers. Their daemons may already have the content, so an agent that can pin without
/// fetching gets the work, and the others do not.
///
/// Thread-safe.
public final class OutsideWork {
  private final Supplier<Confirmations> fleet;

  /// Whether each agent that has sent a heartbeat to this server can pin without fetching.
  private final Map<String, Boolean> pinsOffline = new ConcurrentHashMap<>();

  public OutsideWork(Supplier<Confirmations> fleet) {
    this.fleet = fleet;
  }

  /// Records the ability that a heartbeat announces.
  public void announce(String peer, boolean able) {
    pinsOffline.put(peer, able);
  }

  /// Records a heartbeat whose sender may have announced nothing.
  public void heard(String peer) {
    pinsOffline.putIfAbsent(peer, false);
  }

  /// Returns whether a peer must not fetch any block for its unfinished placement.
  public boolean isOutside(String peer, Pin pin) {
    return PlacementRules.mustNotFetch(pin, peer, fleet.get().topology());
  }

  /// Returns whether work has to wait for a heartbeat that states the agent's ability.
  public boolean awaitsHeartbeat(String peer, Pin pin) {
    return !pinsOffline.containsKey(peer) && isOutside(peer, pin);
  }

  /// Returns the work that a peer may start, and passes a report for each other item to `decline`.
  public List<Pin> allowed(
      String peer, List<Pin> work, Consumer<List<Command.Acknowledge>> decline) {
    if (pinsOffline.getOrDefault(peer, false)) {
      return work;
    }
    List<Pin> allowed = new ArrayList<>(work.size());
    List<Command.Acknowledge> declined = new ArrayList<>();
    for (Pin pin : work) {
      if (isOutside(peer, pin)) {
        long epoch = Objects.requireNonNull(pin.placements().get(peer)).epoch();
        declined.add(
            new Command.Acknowledge(
                pin.cid(), peer, epoch, Command.Observation.FAILED, Cause.OUTSIDE_ERROR, 0));
      } else {
        allowed.add(pin);
      }
    }
    if (!declined.isEmpty()) {
      decline.accept(declined);
    }
    return allowed;
  }
}
