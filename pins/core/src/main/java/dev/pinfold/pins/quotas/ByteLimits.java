package dev.pinfold.pins.quotas;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.github.benmanes.caffeine.cache.Cache;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordCache;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Clock;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Stores and caches the owners' limits on stored bytes.
///
/// Thread-safe.
public final class ByteLimits {

  private static final RecordTable<Limit> LIMITS =
      RecordTable.of(RecordKind.BYTE_QUOTAS, Limit.class);

  /// The remaining quota of an owner without a limit.
  public static final long UNLIMITED = Long.MAX_VALUE;

  private static final int LOCKS = 256;
  private static final int READS_MAX = 5;
  private static final int REQUESTING = -1;

  /// An owner's byte quota.
  ///
  /// @param bytes 0 for no limit
  /// @param sinceMillis when the limit was introduced or last lowered. Content that a peer had
  ///   pinned by then is exempt, even if it is measured later
  public record Limit(long bytes, @JsonProperty("since") long sinceMillis) {
    static final Limit NONE = new Limit(0, 0);
  }

  private final Registry registry;
  private final PinStore store;
  private final Reservations reservations;
  private final QuotaLocks sharedLocks;
  private final Clock clock;
  private final Cache<Integer, Limit> limits = RecordCache.create();
  private final Cache<String, Boolean> inUse = RecordCache.create();
  private final Lock[] locks = new Lock[LOCKS];

  /// The number of reports that are being checked on each CID, or [#REQUESTING]. Synchronize on the
  /// map.
  private final Map<Cid, Integer> deciding = new HashMap<>();

  public ByteLimits(Registry registry, PinStore store, Reservations reservations, Clock clock) {
    this.reservations = reservations;
    this.registry = registry;
    this.store = store;
    this.sharedLocks = new QuotaLocks(registry);
    this.clock = clock;
    Arrays.setAll(locks, _ -> new ReentrantLock());
  }

  /// Sets an owner's limit in bytes; 0 removes it.
  public void set(int owner, long bytes) {
    LIMITS.edit(
        registry,
        Integer.toString(owner),
        old -> {
          long since = old.bytes() > 0 && bytes >= old.bytes() ? old.sinceMillis() : clock.millis();
          return bytes == 0 ? Limit.NONE : new Limit(bytes, since);
        });
    limits.invalidate(owner);
    inUse.invalidateAll();
  }

  /// Returns whether any owner has a limit.
  boolean areInUse() {
    return inUse.get("", _ -> !LIMITS.list(registry, "", 1).isEmpty());
  }

  public Limit limit(int owner) {
    return areInUse()
        ? limits.get(owner, _ -> LIMITS.getOrDefault(registry, Integer.toString(owner)))
        : Limit.NONE;
  }

  /// Makes the next read of an owner's limit see the changes of other servers.
  public void refresh(int owner) {
    if (store.isShared()) {
      limits.invalidate(owner);
    }
  }

  /// Returns an owner's limit less its usage, or [#UNLIMITED]. It is negative beyond the limit.
  public long balance(int owner) {
    long max = limit(owner).bytes();
    return max == 0 ? UNLIMITED : max - store.usage().of(owner).bytes();
  }

  /// Returns the part of the [#balance] that no other upload has reserved.
  public long available(int owner) {
    long balance = balance(owner);
    return balance == UNLIMITED ? UNLIMITED : unreserved(owner, balance);
  }

  /// An upload keeps its own reservation, even if the quota no longer covers all of them.
  public long unreserved(int owner, long balance) {
    return Math.max(
        balance - reservations.bytes(owner), Math.min(balance, reservations.spendableBytes()));
  }

  public long remaining(int owner) {
    return Math.max(0, available(owner));
  }

  /// Returns the bytes that a replacement may add, or [#UNLIMITED]. Both versions together can
  /// exceed the quota, but by no more than the quota itself. The result is negative beyond that.
  ///
  /// @param credit reads the bytes that the owner frees afterwards
  public long remaining(int owner, LongSupplier credit) {
    long max = limit(owner).bytes();
    if (max == 0) {
      return UNLIMITED;
    }
    long used = store.usage().of(owner).bytes();
    for (int reads = 1; ; reads++) {
      long freed = Math.min(credit.getAsLong(), Math.min(max, UNLIMITED - max));
      // A root that is released in between would be in only one of the two values.
      long again = store.usage().of(owner).bytes();
      if (again == used || reads == READS_MAX) {
        return max - Math.max(used, again) - reservations.bytes(owner) + freed;
      }
      used = again;
    }
  }

  /// Adds requests while this server checks nothing else on their CIDs, so that none joins a pin
  /// between the check of its size and the write. Not reentrant; call it before [#exclusively].
  public <T> T requesting(Collection<Cid> cids, Supplier<T> action) {
    return holding(Set.copyOf(cids), REQUESTING, action);
  }

  /// Applies reports while nothing is [#requesting] their CIDs. Reports do not exclude each other,
  /// so that a store can combine them.
  <T> T reporting(Collection<Cid> cids, Supplier<T> action) {
    return holding(Set.copyOf(cids), 1, action);
  }

  private <T> T holding(Set<Cid> cids, int count, Supplier<T> action) {
    boolean interrupted = false;
    synchronized (deciding) {
      while (cids.stream()
          .map(deciding::get)
          .anyMatch(held -> held != null && (held == REQUESTING || count == REQUESTING))) {
        try {
          deciding.wait();
        } catch (InterruptedException _) {
          // The other action ends as soon as its writes do.
          interrupted = true;
        }
      }
      cids.forEach(cid -> deciding.merge(cid, count, Integer::sum));
    }
    try {
      return action.get();
    } finally {
      synchronized (deciding) {
        cids.forEach(cid ->
            deciding.computeIfPresent(cid, (_, held) -> held == count ? null : held - count));
        deciding.notifyAll();
      }
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Runs an action that checks and adds the bytes of some owners, while no server adds other bytes
  /// to them. It sees their current limits. Not reentrant.
  public <T> T admitting(Collection<Integer> owners, Supplier<T> action) {
    if (!store.isShared()) {
      return exclusively(owners, action);
    }
    return exclusively(
        owners,
        () ->
            sharedLocks.holding(
                new TreeSet<>(owners),
                () -> {
                  owners.forEach(this::refresh);
                  return action.get();
                }));
  }

  /// Runs an action while no other action on this server adds bytes to these owners.
  public <T> T exclusively(Collection<Integer> owners, Supplier<T> action) {
    List<Lock> needed =
        owners.stream().map(owner -> owner % LOCKS).distinct().sorted().map(i -> locks[i]).toList();
    needed.forEach(Lock::lock);
    try {
      return action.get();
    } finally {
      needed.forEach(Lock::unlock);
    }
  }
}
