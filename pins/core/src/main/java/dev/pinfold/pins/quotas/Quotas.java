package dev.pinfold.pins.quotas;

import dev.pinfold.pins.PinStore;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/// Enforces an owner's limit on pin requests exactly. Requests in flight are counted, so parallel
/// connections cannot exceed the quota. They are never counted twice, so no request is rejected
/// wrongly.
///
/// Thread-safe. Different owners never wait for each other.
public final class Quotas {

  private final PinStore store;
  private final Reservations uploads;
  private final Map<Integer, Account> accounts = new ConcurrentHashMap<>();

  /// The reservations of one owner. It exists while a call waits for room or has some reserved.
  private static final class Account {
    /// Changed only inside the map's atomic operations.
    int users;

    /// Guarded by the account's monitor.
    long reserved;
  }

  public Quotas(PinStore store, Reservations uploads) {
    this.uploads = uploads;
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
    Account account =
        accounts.compute(
            owner,
            (_, known) -> {
              Account used = known == null ? new Account() : known;
              used.users++;
              return used;
            });
    int granted = 0;
    boolean interrupted = false;
    try {
      synchronized (account) {
        while (true) {
          long reserved = account.reserved;
          long free = allowed - used(owner);
          if (count <= free - reserved || reserved == 0 || free <= 0) {
            granted = Math.clamp(free - reserved, 0, count);
            account.reserved += granted;
            return granted;
          }
          try {
            account.wait();
          } catch (InterruptedException _) {
            // Other reservations end soon, as writes to the store do.
            interrupted = true;
          }
        }
      }
    } finally {
      if (granted == 0) {
        leave(owner);
      }
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Returns the number of an owner's requests, including those that uploads have reserved.
  public long used(int owner) {
    long used = 0;
    for (long counted : store.requestCounts(owner).values()) {
      used += counted;
    }
    return used + uploads.of(owner).size();
  }

  /// Releases a reservation, as its requests are stored or refused.
  ///
  /// @param granted what [#reserve] gave
  public void release(int owner, long allowed, int granted) {
    if (allowed == 0 || granted == 0) {
      return;
    }
    Account account = Objects.requireNonNull(accounts.get(owner));
    synchronized (account) {
      account.reserved -= granted;
      account.notifyAll();
    }
    leave(owner);
  }

  private void leave(int owner) {
    accounts.computeIfPresent(owner, (_, account) -> --account.users == 0 ? null : account);
  }
}
