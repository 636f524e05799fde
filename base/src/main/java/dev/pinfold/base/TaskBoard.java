package dev.pinfold.base;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;

/// Lists the running [PeriodicTask]s of one server. A task belongs to the board within whose
/// [#call] it was created, and so do the tasks that its step creates. Libraries therefore need no
/// parameter for it.
///
/// Thread-safe.
public final class TaskBoard {

  private static final ScopedValue<TaskBoard> CURRENT = ScopedValue.newInstance();

  private static final Comparator<TaskStatus> BY_TROUBLE =
      Comparator.comparing(
              (TaskStatus status) ->
                  Objects.requireNonNullElse(status.failingFor(), Duration.ofNanos(-1)))
          .thenComparingLong(TaskStatus::steps);

  private final Set<PeriodicTask> running = ConcurrentHashMap.newKeySet();

  /// Returns the board of the caller, or one that nobody reads.
  static TaskBoard current() {
    return CURRENT.isBound() ? CURRENT.get() : new TaskBoard();
  }

  /// Runs code whose tasks this board lists.
  public <T> T call(Supplier<T> code) {
    return ScopedValue.where(CURRENT, this).call(code::get);
  }

  void run(Runnable code) {
    ScopedValue.where(CURRENT, this).run(code);
  }

  void addAll(List<PeriodicTask> tasks) {
    running.addAll(tasks);
  }

  void removeAll(List<PeriodicTask> tasks) {
    tasks.forEach(running::remove);
  }

  /// Returns the tasks by name. Of several with one name, such as the senders of webhooks, it
  /// returns the one that has been failing for the longest time.
  public List<TaskStatus> tasks() {
    Map<String, TaskStatus> byName = new TreeMap<>();
    running.forEach(
        task -> byName.merge(task.name(), task.status(), BinaryOperator.maxBy(BY_TROUBLE)));
    return List.copyOf(byName.values());
  }
}
