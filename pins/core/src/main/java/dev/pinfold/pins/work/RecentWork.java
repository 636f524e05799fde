package dev.pinfold.pins.work;

import dev.pinfold.model.Cid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The most recently assigned CIDs of one peer, per [WorkGroup].
///
/// The store's queue is ordered by priority and time, so a large backlog of one owner hides the
/// work of all others. These buffers make that work visible. They are only hints: a dropped or lost
/// entry is still in the store's queue.
///
/// Thread-safe.
public final class RecentWork {

  public static final int GROUP_MAX = 1_000;

  /// Above this total, a group replaces its own entries instead of growing. Nothing is added above
  /// twice this total.
  private static final int TOTAL_SOFT_MAX = 10_000;

  /// @param changed whether the requests changed, so that the agent needs the item again even if it
  ///     is leased
  record Hint(Cid cid, boolean changed) {}

  /// Oldest first. No group is empty.
  private final Map<WorkGroup, LinkedHashMap<Cid, Boolean>> groups = new HashMap<>();

  private int total;

  /// Adds a CID as the newest of its group, evicting the oldest if the group is full.
  synchronized void addNewest(WorkGroup group, Cid cid, boolean changed) {
    if (total >= 2 * TOTAL_SOFT_MAX) {
      return;
    }
    LinkedHashMap<Cid, Boolean> hints = groups.computeIfAbsent(group, _ -> new LinkedHashMap<>());
    total -= hints.size();
    if (isFull(hints)) {
      hints.pollFirstEntry();
    }
    hints.putLast(cid, changed || hints.getOrDefault(cid, false));
    total += hints.size();
  }

  /// Adds a CID as the oldest of its group, unless the group is full.
  synchronized void addOldest(WorkGroup group, Cid cid) {
    if (total >= 2 * TOTAL_SOFT_MAX) {
      return;
    }
    LinkedHashMap<Cid, Boolean> hints = groups.computeIfAbsent(group, _ -> new LinkedHashMap<>());
    if (!isFull(hints) && !hints.containsKey(cid)) {
      hints.putFirst(cid, false);
      total++;
    }
  }

  private boolean isFull(Map<Cid, Boolean> hints) {
    return hints.size() >= GROUP_MAX || (total >= TOTAL_SOFT_MAX && !hints.isEmpty());
  }

  synchronized List<WorkGroup> groups() {
    return new ArrayList<>(groups.keySet());
  }

  public synchronized int size(WorkGroup group) {
    Map<Cid, Boolean> hints = groups.get(group);
    return hints == null ? 0 : hints.size();
  }

  /// Removes up to `max` of the newest entries of a group, and returns them oldest first.
  synchronized List<Hint> takeNewest(WorkGroup group, int max) {
    LinkedHashMap<Cid, Boolean> hints = groups.get(group);
    List<Hint> taken = new ArrayList<>();
    while (hints != null && !hints.isEmpty() && taken.size() < max) {
      Map.Entry<Cid, Boolean> newest = hints.pollLastEntry();
      taken.add(new Hint(newest.getKey(), newest.getValue()));
      total--;
    }
    if (hints != null && hints.isEmpty()) {
      groups.remove(group);
    }
    return taken.reversed();
  }
}
