package dev.pinfold.pins.service;

import dev.pinfold.base.Problem;
import dev.pinfold.pins.PinStore;
import java.util.HashMap;
import java.util.Map;

/// Enforces an owner's limit on pin requests exactly. Requests in flight are counted, so parallel
/// connections cannot exceed the quota. They are never counted twice, so no request is rejected
/// wrongly.
///
/// Thread-safe.
final class Quotas {

  private final PinStore store;
  private final Map<Integer, Long> underWay = new HashMap<>();

  Quotas(PinStore store) {
    this.store = store;
  }

  /// Reserves room for new requests, as far as there is any. Waits while that depends on other
  /// reservations; so release one before asking for the next.
  ///
  /// @param count the requested room, at least 1
  /// @return the reserved room
  int reserve(Owner owner, int count) {
    long allowed = owner.quota().pinsMax();
    if (allowed == 0) {
      return count;
    }
    boolean interrupted = false;
    try {
      synchronized (underWay) {
        while (true) {
          long reserved = underWay.getOrDefault(owner.number(), 0L);
          long free = allowed - used(owner);
          if (count <= free - reserved || reserved == 0 || free <= 0) {
            int granted = Math.clamp(free - reserved, 0, count);
            if (granted > 0) {
              underWay.merge(owner.number(), (long) granted, Long::sum);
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

  /// The problem of an owner without room.
  Problem exceeded(Owner owner) {
    return Problem.of(
            Problem.Kind.LIMIT,
            "quota_exceeded",
            "the owner's pin quota is used up; remove pins or raise the quota")
        .with("owner", owner.name())
        .with("used", used(owner))
        .with("allowed", owner.quota().pinsMax());
  }

  long used(Owner owner) {
    long used = 0;
    for (long counted : store.requestCounts(owner.number()).values()) {
      used += counted;
    }
    return used;
  }

  /// Releases a reservation, as its requests are stored or refused.
  ///
  /// @param granted what [#reserve] gave
  void release(Owner owner, int granted) {
    if (owner.quota().pinsMax() == 0 || granted == 0) {
      return;
    }
    synchronized (underWay) {
      underWay.computeIfPresent(
          owner.number(), (_, reserved) -> reserved <= granted ? null : reserved - granted);
      underWay.notifyAll();
    }
  }
}
