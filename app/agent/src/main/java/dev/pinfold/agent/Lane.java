package dev.pinfold.agent;

import dev.pinfold.agent.protocol.WorkItem;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The slots of one [Stage], and the tasks that wait for them.
///
/// Owners share the slots in proportion to the weight of their most urgent task: 8 for critical, 4
/// for high, 2 for normal and 1 for low priority. The tasks of one owner start in order of
/// priority, first attempts before retries, and otherwise in order of arrival.
///
/// Guarded by the lock of the [WorkTable].
final class Lane {

  private static final Comparator<Task> ORDER =
      Comparator.<Task, Integer>comparing(task -> -weight(task.item))
          .thenComparing(task -> task.item.attempts() > 0)
          .thenComparingLong(task -> task.sequence);

  private final int slots;

  /// By owner, the least recently served first. No queue is empty.
  private final LinkedHashMap<Integer, NavigableSet<Task>> waiting = new LinkedHashMap<>();

  /// In order of their start.
  private final Set<Run> running = new LinkedHashSet<>();

  private final Map<Integer, Integer> slotsByOwner = new HashMap<>();

  Lane(int slots) {
    this.slots = slots;
  }

  private static int weight(WorkItem item) {
    return switch (item.priority()) {
      case CRITICAL -> 8;
      case HIGH -> 4;
      case NORMAL -> 2;
      case LOW -> 1;
    };
  }

  void enqueue(Task task) {
    waiting.computeIfAbsent(task.item.owner(), _ -> new TreeSet<>(ORDER)).add(task);
  }

  void dequeue(Task task) {
    NavigableSet<Task> queue = waiting.remove(task.item.owner());
    if (queue != null) {
      queue.remove(task);
      if (!queue.isEmpty()) {
        waiting.putLast(task.item.owner(), queue);
      }
    }
  }

  void clearQueue() {
    waiting.clear();
  }

  /// Returns the waiting task that gets the next slot, or null if none is waiting.
  @Nullable Task next() {
    Task best = null;
    for (NavigableSet<Task> queue : waiting.values()) {
      Task head = queue.first();
      if (best == null || precedes(head.item, best.item)) {
        best = head;
      }
    }
    return best;
  }

  private boolean precedes(WorkItem one, WorkItem other) {
    int order = Integer.compare(used(one) * weight(other), used(other) * weight(one));
    return order < 0 || (order == 0 && weight(one) > weight(other));
  }

  private int used(WorkItem item) {
    return slotsByOwner.getOrDefault(item.owner(), 0);
  }

  /// Returns the number of occupied slots.
  int size() {
    return running.size();
  }

  boolean hasFreeSlot() {
    return running.size() < slots;
  }

  /// Moves a waiting task into a slot.
  Run occupy(Task task) {
    dequeue(task);
    Run run = new Run(task);
    running.add(run);
    slotsByOwner.merge(run.item.owner(), 1, Integer::sum);
    return run;
  }

  /// Frees the slot of a run, if it still has one.
  void release(Run run) {
    if (running.remove(run)) {
      slotsByOwner.computeIfPresent(run.item.owner(), (_, used) -> used == 1 ? null : used - 1);
    }
  }

  /// Returns the runs that occupy slots, the oldest first.
  List<Run> running() {
    return List.copyOf(running);
  }

  /// Returns whether a waiting item has a better claim to the slot of a run. After such a swap the
  /// preempted item has no better claim in turn, so the two do not alternate.
  boolean outranks(WorkItem waiter, Run run) {
    int mine = weight(waiter);
    // The priority may have been raised since the run started.
    int theirs = weight(run.task.item);
    if (waiter.owner() == run.item.owner()) {
      return mine > theirs;
    }
    return (used(waiter) == 0 && (mine > theirs || used(run.item) > 1))
        || (used(waiter) + 1) * theirs <= (used(run.item) - 1) * mine;
  }
}
