package dev.pinfold.pins.quotas;

import dev.pinfold.pins.PinStore;
import java.util.HashMap;
import java.util.Map;

/// Enforces an owner's limit on pin requests exactly. Requests in flight are counted, so parallel
/// connections cannot exceed the quota. They are never counted twice, so no request is rejected
/// wrongly.
///
/// Thread-safe.
public final class Quotas {

  private final PinStore store;
  private final Map<Integer, Long> underWay = new HashMap<>();

  public Quotas(PinStore store) {
    this.store = store;
  }

  /// Reserves room for new requests, as far as there is any. Waits while that depends on other
  /// reservations; so release one before asking for the next.
  ///
  /// @param allowed the owner's limit; 0 for none
  /// @param count the requested room, at least 1
  /// @return the reserved room
  public int reserve(int owner, long allowed, int count) {
    if (allowed == 0) {
      return count;
    }
    boolean interrupted = false;
    try {
      synchronized (underWay) {
        while (true) {
          long reserved = underWay.getOrDefault(owner, 0L);
          long free = allowed - used(owner);
          if (count <= free - reserved || reserved == 0 || free <= 0) {
            int granted = Math.clamp(free - reserved, 0, count);
            if (granted > 0) {
              underWay.merge(owner, (long) granted, Long::sum);
            }
            return granted;
          }
          try {
            underWay.wait();
          } catch (InterruptedException _) {
            // Other reservations end soon, as writes to the store do.
            interrupted = true;
          }
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  public long used(int owner) {
    long used = 0;
    for (long counted : store.requestCounts(owner).values()) {
      used += counted;
    }
    return used;
  }

  /// Releases a reservation, as its requests are stored or refused.
  ///
  /// @param granted what [#reserve] gave
  public void release(int owner, long allowed, int granted) {
    if (allowed == 0 || granted == 0) {
      return;
    }
    synchronized (underWay) {
      underWay.computeIfPresent(
          owner, (_, reserved) -> reserved <= granted ? null : reserved - granted);
      underWay.notifyAll();
    }
  }
}
