package dev.pinfold.pins.work;

import dev.pinfold.model.Pin;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.assessment.Cause;
import dev.pinfold.pins.rules.PlacementRules;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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

  /// Fails such work unless the agent can do it. It waits for a heartbeat that states that ability.
  public WorkGates.@Nullable Verdict judge(String peer, Pin pin) {
    Boolean able = pinsOffline.get(peer);
    if ((able != null && able) || !isOutside(peer, pin)) {
      return null;
    }
    return able == null ? WorkGates.Verdict.WITHHOLD : new WorkGates.Verdict(Cause.OUTSIDE_ERROR);
  }
}
