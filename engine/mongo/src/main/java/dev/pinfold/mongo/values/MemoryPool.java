package dev.pinfold.mongo.values;

import java.util.HashMap;
import java.util.Map;

/// An amount of heap that all users share through [MemoryBudget]s. A user can take at most three
/// quarters of what the other users have left, so no user can exhaust the pool.
///
/// Safe for use by many threads.
public final class MemoryPool {
  private final long capacity;
  private final Map<String, Long> byUser = new HashMap<>();
  private long free;

  public MemoryPool(long capacity) {
    this.capacity = capacity;
    this.free = capacity;
  }

  /// Returns the most that one user can ever take.
  long shareMax() {
    return capacity / 4 * 3;
  }

  synchronized boolean tryTake(String user, long bytes) {
    if (byUser.getOrDefault(user, 0L) + bytes > 3 * (free - bytes)) {
      return false;
    }
    add(user, bytes);
    return true;
  }

  /// Records that a user has taken bytes regardless of the limit, or returned them if negative.
  synchronized void add(String user, long bytes) {
    free -= bytes;
    byUser.compute(
        user,
        (_, before) -> {
          long after = (before == null ? 0 : before) + bytes;
          return after == 0 ? null : after;
        });
  }

  /// Returns whether a user holds no more than is free.
  synchronized boolean isModest(String user) {
    return byUser.getOrDefault(user, 0L) <= free;
  }
}
