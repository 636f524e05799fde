package dev.pinfold.feeds.webhooks;

import dev.pinfold.pins.Registry;
import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Elects the server that dispatches webhooks if several share a store, and publishes its status
/// to the others. Expiry is measured on each server's monotonic clock. Two holders cause only
/// duplicate deliveries.
///
/// Used by one thread.
final class DispatcherLease {

  private static final String LEASE = "lease";

  /// Starts the name of a holder that yields to any preferred server.
  private static final String STANDBY = "standby-";

  private static final Duration RENEW = Duration.ofSeconds(2);
  private static final Duration LASTS = Duration.ofSeconds(20);

  /// @param turn increases with each renewal
  record Stored(String holder, long turn, DispatcherStatus status) {
    static final Stored FREE = new Stored("", 0, DispatcherStatus.IDLE);
  }

  private final Records<Stored> records;
  private final String self;
  private Stored seen = Stored.FREE;
  private long seenNanos;
  private long askedNanos;

  /// @param preferred whether this server can send all types of events
  DispatcherLease(Registry registry, boolean preferred) {
    this.self = (preferred ? "" : STANDBY) + UUID.randomUUID();
    this.records = new Records<>(registry, "webhook-lease", Stored.class, Stored.FREE);
  }

  /// Acquires or renews the lease. Returns null on success, and otherwise the holder's status.
  @Nullable DispatcherStatus claim(DispatcherStatus status) {
    long now = System.nanoTime();
    if (seen.holder().isEmpty() || now - askedNanos >= RENEW.toNanos()) {
      Stored found = records.get(LEASE);
      boolean free =
          found.holder().isEmpty()
              || found.holder().equals(self)
              || (found.holder().startsWith(STANDBY) && !self.startsWith(STANDBY))
              || (found.equals(seen) && now - seenNanos >= LASTS.toNanos());
      Stored next = new Stored(self, found.turn() + 1, status);
      Stored current = free ? records.update(LEASE, old -> old.equals(found) ? next : old) : found;
      seenNanos = current.equals(seen) ? seenNanos : now;
      askedNanos = now;
      seen = current;
    }
    return seen.holder().equals(self) ? null : seen.status();
  }

  /// Lets another server take over at once.
  void release() {
    if (seen.holder().equals(self)) {
      records.update(LEASE, old -> old.holder().equals(self) ? Stored.FREE : old);
      seen = Stored.FREE;
    }
  }
}
