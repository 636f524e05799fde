package dev.pinfold.pins.tracking;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SequencedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Hands out the names that are due. Each lane has its own slots, so names that time out cannot
/// delay those that resolve. Within a lane, owners take turns, and one owner uses at most half of
/// the slots.
///
/// Not thread-safe.
final class DueQueue {

  enum Lane {
    /// The first resolution of a name.
    NEW,
    /// A resolution after a successful one.
    HEALTHY,
    /// A resolution after a failed one.
    FAILING,
    /// A check of a name's versions, which reads only the store.
    CHECK
  }

  /// @param due a time in milliseconds
  record Task(String id, int owner, Lane lane, long due) {}

  private static final class Slots {
    final Map<Integer, SequencedSet<Task>> ready = new LinkedHashMap<>();
    final Map<Integer, Integer> runningByOwner = new HashMap<>();
    int running;
  }

  private final int concurrency;
  private final Map<String, Task> queued = new HashMap<>();
  private final NavigableSet<Task> future =
      new TreeSet<>(Comparator.comparingLong(Task::due).thenComparing(Task::id));
  private final Map<Lane, Slots> lanes = new EnumMap<>(Lane.class);

  DueQueue(int concurrency) {
    this.concurrency = concurrency;
  }

  private Slots slots(Lane lane) {
    return lanes.computeIfAbsent(lane, _ -> new Slots());
  }

  /// Queues a task in place of the name's earlier one.
  void put(Task task) {
    remove(task.id);
    queued.put(task.id, task);
    future.add(task);
  }

  void remove(String id) {
    Task task = queued.remove(id);
    if (task != null && !future.remove(task)) {
      slots(task.lane)
          .ready
          .computeIfPresent(
              task.owner, (_, tasks) -> tasks.remove(task) && tasks.isEmpty() ? null : tasks);
    }
  }

  /// Returns the due tasks for which slots are free. The caller must [#finish] each.
  List<Task> start(long now) {
    while (!future.isEmpty() && future.first().due <= now) {
      Task task = future.removeFirst();
      slots(task.lane).ready.computeIfAbsent(task.owner, _ -> new LinkedHashSet<>()).add(task);
    }
    List<Task> started = new ArrayList<>();
    for (Slots slots : lanes.values()) {
      for (Task task = next(slots); task != null; task = next(slots)) {
        started.add(task);
      }
    }
    return started;
  }

  private @Nullable Task next(Slots slots) {
    if (slots.running >= concurrency) {
      return null;
    }
    int share = Math.max(1, concurrency / 2);
    Integer owner =
        slots.ready.keySet().stream()
            .filter(each -> slots.runningByOwner.getOrDefault(each, 0) < share)
            .findFirst()
            .orElse(null);
    SequencedSet<Task> tasks = owner == null ? null : slots.ready.remove(owner);
    if (tasks == null) {
      return null;
    }
    Task task = tasks.removeFirst();
    if (!tasks.isEmpty()) {
      slots.ready.put(task.owner, tasks);
    }
    queued.remove(task.id);
    slots.running++;
    slots.runningByOwner.merge(task.owner, 1, Integer::sum);
    return task;
  }

  void finish(Task task) {
    Slots slots = slots(task.lane);
    slots.running--;
    slots.runningByOwner.computeIfPresent(task.owner, (_, count) -> count == 1 ? null : count - 1);
  }

  /// Returns the number of names that are due and wait for a slot.
  int overdue() {
    return queued.size() - future.size();
  }
}
