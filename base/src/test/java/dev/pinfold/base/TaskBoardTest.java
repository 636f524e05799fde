package dev.pinfold.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests [TaskBoard], and the [TaskStatus] that it lists.
@Timeout(60)
class TaskBoardTest {

  private static final Duration NEVER = Duration.ofDays(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private static final class TestClock implements InstantSource, SteadyClock.Monotonic {
    private Duration elapsed = Duration.ZERO;
    private Duration jumped = Duration.ZERO;

    @Override
    public Instant instant() {
      return START.plus(elapsed).plus(jumped);
    }

    @Override
    public long nanoTime() {
      return elapsed.toNanos();
    }
  }

  private final TestClock clock = new TestClock();
  private final TaskBoard board = new TaskBoard(clock);
  private final List<PeriodicTask> started = new ArrayList<>();

  /// The names of the steps and items that fail.
  private final Set<String> broken = new HashSet<>();

  @AfterEach
  void closeTasks() {
    started.forEach(PeriodicTask::close);
  }

  /// Starts a task that runs only when the test calls it.
  private PeriodicTask start(String name, Runnable step) {
    PeriodicTask task = new PeriodicTask(name, () -> run(step), _ -> NEVER);
    task.startAfter(NEVER);
    started.add(task);
    return task;
  }

  private static Duration run(Runnable step) {
    step.run();
    return NEVER;
  }

  private PeriodicTask listed(String name, Runnable step) {
    return board.call(() -> start(name, step));
  }

  private boolean work(String name) {
    if (broken.contains(name)) {
      throw new IllegalStateException(name + " is broken");
    }
    PeriodicTask.processed(1);
    return true;
  }

  /// Runs all tasks at the end of each minute.
  private void pass(int minutes) {
    for (int i = 0; i < minutes; i++) {
      clock.elapsed = clock.elapsed.plus(MINUTE);
      started.forEach(PeriodicTask::runOnce);
    }
  }

  private List<String> names() {
    return board.tasks().stream().map(TaskStatus::name).toList();
  }

  @Test
  void listsOnlyItsOwnRunningTasks() {
    PeriodicTask second = listed("second", () -> {});
    listed("first", () -> {});
    start("outside", () -> {});
    new TaskBoard(clock).call(() -> start("foreign", () -> {}));
    board.call(() -> PeriodicTask.every("unstarted", NEVER, () -> {}));
    assertEquals(List.of("first", "second"), names());
    second.close();
    assertEquals(List.of("first"), names());
  }

  @Test
  void listsATaskThatAnotherThreadCreatesLater() {
    CompletableFuture<Boolean> returned = new CompletableFuture<>();
    Runnable later =
        () -> {
          returned.join();
          Threads.join(Thread.startVirtualThread(() -> start("late", () -> {})));
        };
    Thread thread = board.call(() -> Thread.ofPlatform().start(later));
    returned.complete(true);
    Threads.join(thread);
    assertEquals(List.of("late"), names());
  }

  @Test
  void aStepKeepsFailingAfterFiveMinutesUntilItSucceeds() {
    PeriodicTask task = listed("task", () -> work("step"));
    pass(1);
    broken.add("step");
    pass(5);
    assertFalse(task.status().keepsFailing());
    assertNull(board.warning());
    pass(1);
    assertTrue(task.status().keepsFailing());

    broken.clear();
    pass(1);
    assertEquals(
        new TaskStatus(
            "task",
            false,
            2,
            2,
            6,
            START.plus(MINUTE.multipliedBy(8)),
            START.plus(MINUTE.multipliedBy(7)),
            "java.lang.IllegalStateException: step is broken",
            null),
        task.status());
    assertNull(board.warning());
  }

  @Test
  void aClockJumpDoesNotCountAsTimeOfFailure() {
    PeriodicTask task = listed("task", () -> work("step"));
    broken.add("step");
    pass(1);
    clock.jumped = NEVER;
    pass(1);
    assertEquals(MINUTE, task.status().failingFor());
  }

  @Test
  void aFailingItemBlocksNoOtherAndIsClearedByItsOwnSuccess() {
    PeriodicTask task =
        listed(
            "task", () -> List.of("a", "b").forEach(i -> PeriodicTask.attempt(i, () -> work(i))));
    broken.add("a");
    pass(6);
    TaskStatus status = task.status();
    assertEquals(List.of(6L, 6L, 6L), List.of(status.steps(), status.items(), status.failures()));
    assertTrue(status.keepsFailing());
    assertEquals("a: java.lang.IllegalStateException: a is broken", status.error());

    broken.clear();
    pass(1);
    assertNull(task.status().failingFor());
  }

  @Test
  void anItemThatIsNoLongerAttemptedStopsFailing() {
    PeriodicTask task =
        listed("task", () -> broken.forEach(item -> PeriodicTask.attempt(item, () -> work(item))));
    broken.add("a");
    pass(6);
    broken.clear();
    pass(2);
    assertTrue(task.status().keepsFailing());
    pass(1);
    assertNull(task.status().failingFor());
  }

  @Test
  void outsideATaskAFailingItemThrows() {
    broken.add("a");
    assertThrows(IllegalStateException.class, () -> PeriodicTask.attempt("a", () -> work("a")));
  }

  @Test
  void oneWarningNamesAllFailingTasksAndTheOldestError() {
    listed("healthy", () -> {});
    listed("later", () -> work("x"));
    listed("sender", () -> {});
    listed("sender", () -> work("y"));
    broken.add("y");
    pass(1);
    broken.add("x");
    pass(6);
    assertEquals(List.of("healthy", "later", "sender"), names());
    assertEquals(
        "failing tasks: later, sender. Last error of sender:"
            + " java.lang.IllegalStateException: y is broken",
        board.warning());
  }
}
