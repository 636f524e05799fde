package dev.pinfold.pins.work;

import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.PinStore;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decides whether a peer's queue in a remote store is worth reading. The peer's counts take one
/// read, and change with almost all new work. A slower periodic read finds the rest, such as
/// retries that have become due.
///
/// Not thread-safe.
final class QueueWatch {
  /// The periodic read waits for this many of the store's idle poll intervals.
  private static final int INTERVALS = 3;

  /// The periodic read waits one more second for this many items that it has to skip.
  private static final int ITEMS_PER_SECOND = 128;

  private record State(Map<PlacementStatus, Long> counts, int leases, boolean unpins) {}

  private final PinStore store;
  private final String peer;
  private @Nullable State last;
  private boolean changedBefore;
  private Instant lastRead = Instant.EPOCH;

  QueueWatch(PinStore store, String peer) {
    this.store = store;
    this.peer = peer;
  }

  /// Returns whether the queue may have changed. Each change is reported twice, because work from a
  /// server with a faster clock is not due at once.
  boolean hasChanged(int leases, boolean unpins) {
    if (store.idlePollInterval().isZero()) {
      return true;
    }
    State now = new State(store.placementCounts(peer), leases, unpins);
    boolean again = changedBefore;
    changedBefore = !now.equals(last);
    last = now;
    return changedBefore || again;
  }

  boolean isReadDue(int leases, Instant now) {
    Duration interval =
        store.idlePollInterval().multipliedBy(INTERVALS).plusSeconds(leases / ITEMS_PER_SECOND);
    return Duration.between(lastRead, now).abs().compareTo(interval) >= 0;
  }

  void recordRead(Instant now) {
    lastRead = now;
  }
}
