package dev.pinfold.pins.reconcile;

import dev.pinfold.model.PlacementStatus;
import java.util.Map;

/// Two sums over a draining peer's placements. If either grows, a pin has changed since the drain
/// checked it.
///
/// @param held grows when the peer is assigned a pin, retries a failed one or completes one
/// @param leaving grows when an unpin is scheduled. The daemon may have completed a fetch that the
///     drain had ignored as failed
record Exposure(long held, long leaving) {
  static final Exposure NONE = new Exposure(0, 0);

  static Exposure of(Map<PlacementStatus, Long> counts) {
    long held = 0;
    long leaving = 0;
    for (Map.Entry<PlacementStatus, Long> count : counts.entrySet()) {
      switch (count.getKey()) {
        case FAILED -> held += count.getValue();
        case QUEUED, PINNING -> held += 2 * count.getValue();
        case PINNED -> held += 3 * count.getValue();
        case UNPIN_QUEUED, UNPINNING, UNPIN_FAILED -> leaving += count.getValue();
      }
    }
    return new Exposure(held, leaving);
  }

  boolean isWithin(Exposure limit) {
    return held <= limit.held && leaving <= limit.leaving;
  }
}
