package dev.pinfold.base;

import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Lists the running [PeriodicTask]s of one server. A task belongs to the board within whose
/// [#call] it was created. Every thread that is created there inherits the board, so libraries need
/// no parameter for it, also if they create tasks later.
///
/// Thread-safe.
public final class TaskBoard {

  private static final ThreadLocal<@Nullable TaskBoard> CURRENT = new InheritableThreadLocal<>();

  private static final Comparator<TaskStatus> BY_TROUBLE =
      Comparator.comparing(
              (TaskStatus status) ->
                  Objects.requireNonNullElse(status.failingFor(), Duration.ofNanos(-1)))
          .thenComparingLong(TaskStatus::steps);

  private final Set<PeriodicTask> running = ConcurrentHashMap.newKeySet();
  private final InstantSource clock;

  /// @param clock times the results of the tasks, but not their delays
  public TaskBoard(InstantSource clock) {
    this.clock = clock;
  }

  /// Returns the board of the calling thread, or a new one if it has none.
  public static TaskBoard current() {
    return Objects.requireNonNullElseGet(CURRENT.get(), () -> new TaskBoard(Clock.systemUTC()));
  }

  /// Runs code whose tasks this board lists.
  public <T> T call(Supplier<T> code) {
    TaskBoard outer = CURRENT.get();
    CURRENT.set(this);
    try {
      return code.get();
    } finally {
      CURRENT.set(outer);
    }
  }

  InstantSource clock() {
    return clock;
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

  /// Names the tasks that keep failing, with the error of the one that has been failing for the
  /// longest time. Returns null if there are none.
  public @Nullable String warning() {
    List<TaskStatus> failing = tasks().stream().filter(TaskStatus::keepsFailing).toList();
    if (failing.isEmpty()) {
      return null;
    }
    TaskStatus oldest = Collections.max(failing, BY_TROUBLE);
    return "failing tasks: %s. Last error of %s: %s"
        .formatted(
            String.join(", ", failing.stream().map(TaskStatus::name).toList()),
            oldest.name(),
            oldest.error());
  }
}
