package dev.pinfold.pins.documents;

import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.usage.PeerBytes;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Collects the counter updates of one transaction. The counters are named as follows:
///
/// ```
/// requests/<owner>/<status>      requests of an owner
/// placements//<status>           placements of all peers
/// placements/<peer>/<status>     placements of one
/// peer-bytes/<peer>/<index>      the values of a peer's PeerBytes
/// ```
final class CounterDeltas {

  static final String PLACEMENTS = "placements/";
  static final String REQUESTS = "requests/";

  private static final PinStatus[] PIN_STATUSES = PinStatus.values();
  private static final PlacementStatus[] STATUSES = PlacementStatus.values();

  private final Map<Integer, long[]> ofOwners = new HashMap<>();
  private final Map<String, long[]> ofPeers = new HashMap<>();
  private final Map<String, long[]> bytesOfPeers = new HashMap<>();
  private final long[] ofAll = new long[STATUSES.length];
  private final DocumentUsage.Deltas usage = new DocumentUsage.Deltas();

  static String requests(int owner, PinStatus status) {
    return REQUESTS + owner + '/' + status.number();
  }

  static String placements(@Nullable String peer, PlacementStatus status) {
    return PLACEMENTS + (peer == null ? "" : peer) + '/' + status.number();
  }

  static String peerBytes(String peer, int index) {
    return "peer-bytes/" + peer + '/' + index;
  }

  /// Counts requests.
  void request(int owner, PinStatus status, int delta) {
    ofOwners.computeIfAbsent(owner, _ -> new long[PIN_STATUSES.length])[status.ordinal()] += delta;
  }

  /// Counts the placements of a pin, if there is one.
  void placed(@Nullable Pin pin, int delta) {
    PeerBytes.count(
        pin,
        delta,
        (peer, index, by) ->
            bytesOfPeers.computeIfAbsent(peer, _ -> new long[PeerBytes.VALUES])[index] += by);
    if (pin != null) {
      pin.placements()
          .forEach(
              (peer, placement) -> {
                ofPeers
                        .computeIfAbsent(peer, _ -> new long[STATUSES.length])[
                        placement.status().ordinal()] +=
                    delta;
                ofAll[placement.status().ordinal()] += delta;
              });
    }
  }

  /// Counts the effect of a pin's change on stored bytes.
  ///
  /// @param at the time of a command, or null if the pin comes from another store
  void usage(@Nullable Pin before, @Nullable Pin after, @Nullable Instant at) {
    usage.add(before, after, at);
  }

  /// Adds what was counted to the counters.
  void addTo(DatabaseTransaction transaction) {
    usage.forEach(transaction::add);
    ofOwners.forEach(
        (owner, deltas) -> add(transaction, deltas, i -> requests(owner, PIN_STATUSES[i])));
    ofPeers.forEach((peer, deltas) -> add(transaction, deltas, i -> placements(peer, STATUSES[i])));
    bytesOfPeers.forEach((peer, deltas) -> add(transaction, deltas, i -> peerBytes(peer, i)));
    add(transaction, ofAll, i -> placements(null, STATUSES[i]));
  }

  private static void add(
      DatabaseTransaction transaction, long[] deltas, IntFunction<String> counter) {
    for (int i = 0; i < deltas.length; i++) {
      if (deltas[i] != 0) {
        transaction.add(counter.apply(i), deltas[i]);
      }
    }
  }
}
