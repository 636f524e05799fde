package dev.pinfold.http.limit;

import java.util.HashMap;
import java.util.Map;

/// Divides a limited resource so that no caller can take all of it. A caller may hold at most as
/// much as is currently free. One caller thus gets half, two get a third each, and some always
/// remains for the next.
public final class FairShareLimiter {

  private final long max;
  private final Map<String, Long> held = new HashMap<>();
  private long taken;

  /// @param max the total amount
  public FairShareLimiter(long max) {
    this.max = max;
  }

  /// Tries to acquire an amount, which [#give] releases. Returns whether it succeeded.
  public synchronized boolean take(String who, long amount) {
    long own = held.getOrDefault(who, 0L) + amount;
    if (own > max - taken) {
      return false;
    }
    held.put(who, own);
    taken += amount;
    return true;
  }

  /// Releases an amount.
  public synchronized void give(String who, long amount) {
    taken -= amount;
    held.computeIfPresent(who, (_, own) -> own <= amount ? null : own - amount);
  }

  synchronized long taken() {
    return taken;
  }
}
