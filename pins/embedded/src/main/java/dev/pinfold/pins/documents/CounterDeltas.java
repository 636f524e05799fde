package dev.pinfold.pins.documents;

import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.pins.usage.PeerBytes;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Collects the updates of all [counters][CounterSet] in one transaction.
final class CounterDeltas {
  private final Map<Integer, long[]> requests = new HashMap<>();
  private final Map<String, long[]> placements = new HashMap<>();
  private final Map<String, long[]> bytes = new HashMap<>();
  private final DocumentUsage.Deltas usage = new DocumentUsage.Deltas();

  /// Counts requests.
  void request(int owner, PinStatus status, int delta) {
    requests.computeIfAbsent(owner, _ -> CounterSet.REQUESTS.zeros())[status.number()] += delta;
  }

  /// Counts the placements of a pin, if there is one.
  void placed(@Nullable Pin pin, int delta) {
    PeerBytes.count(
        pin,
        delta,
        (peer, index, by) ->
            bytes.computeIfAbsent(peer, _ -> CounterSet.PEER_BYTES.zeros())[index] += by);
    if (pin != null) {
      for (Map.Entry<String, Placement> each : pin.placements().entrySet()) {
        long[] counts =
            placements.computeIfAbsent(each.getKey(), _ -> CounterSet.PLACEMENTS.zeros());
        counts[each.getValue().status().number()] += delta;
      }
    }
  }

  /// Counts the effect of a pin's change on stored bytes.
  ///
  /// @param at the time of a command, or null if the pin comes from another store
  void usage(@Nullable Pin before, @Nullable Pin after, @Nullable Instant at) {
    usage.add(before, after, at);
  }

  /// Returns the owners and accounts whose usage has changed.
  Set<Integer> accounts() {
    return usage.accounts();
  }

  /// Adds what was counted to the counters.
  void addTo(DatabaseTransaction transaction, PeerAliases aliases) {
    usage.addTo(transaction, aliases);
    requests.forEach(
        (owner, deltas) -> CounterSet.REQUESTS.add(transaction, aliases, owner.toString(), deltas));
    placements.forEach(
        (peer, deltas) -> CounterSet.PLACEMENTS.add(transaction, aliases, peer, deltas));
    bytes.forEach((peer, deltas) -> CounterSet.PEER_BYTES.add(transaction, aliases, peer, deltas));
  }
}
