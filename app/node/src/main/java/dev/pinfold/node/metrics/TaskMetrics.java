package dev.pinfold.node.metrics;

import dev.pinfold.base.TaskBoard;
import dev.pinfold.base.TaskStatus;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Exports the state of the server's background tasks. Their names come from the code and the
/// configuration, never from stored data, so the number of series is fixed.
public record TaskMetrics(TaskBoard board) implements MultiCollector {

  @Override
  public MetricSnapshots collect() {
    List<TaskStatus> tasks = board.tasks();
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.counters(
        "pinfold_task_runs",
        "Successful runs of a background task.",
        "task",
        byName(tasks, TaskStatus::steps));
    scrape.counters(
        "pinfold_task_items",
        "Pins, requests or changes that a background task has processed, if it counts them.",
        "task",
        byName(tasks, task -> task.items() == 0 ? null : task.items()));
    scrape.counters(
        "pinfold_task_failures",
        "Failed runs and items of a background task.",
        "task",
        byName(tasks, TaskStatus::failures));
    scrape.gauges(
        "pinfold_task_last_success_timestamp_seconds",
        "Time of a background task's last successful run.",
        "task",
        byName(tasks, task -> seconds(task.lastSuccess())));
    scrape.gauges(
        "pinfold_task_last_failure_timestamp_seconds",
        "Time of a background task's last failure. GET /v1/tasks has the error.",
        "task",
        byName(tasks, task -> seconds(task.lastFailure())));
    return scrape.build();
  }

  private static @Nullable Long seconds(@Nullable Instant time) {
    return time == null ? null : time.getEpochSecond();
  }

  /// Omits the tasks whose value is null.
  private static Map<String, Long> byName(
      List<TaskStatus> tasks, Function<TaskStatus, @Nullable Long> value) {
    Map<String, Long> values = new HashMap<>();
    tasks.forEach(task -> values.compute(task.name(), (_, _) -> value.apply(task)));
    return values;
  }
}
