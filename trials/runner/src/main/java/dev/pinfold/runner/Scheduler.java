package dev.pinfold.runner;

import static java.util.concurrent.TimeUnit.SECONDS;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;

/// Runs jobs from one queue, the long ones first.
///
/// One job per processor always runs. Another starts whenever processor time is unused, so tests
/// that wait overlap with tests that compute, and a busy machine runs fewer at once. The additional
/// jobs are light ones, because a heavy job that waits briefly soon needs its processor again. When
/// only heavy jobs remain, one more than the number of processors can run.
///
/// Jobs that need all processors run before the others, one at a time.
final class Scheduler {
  /// For a shorter job, reusing a JVM saves more time than starting early.
  private static final int LONG_JOB_SECONDS = 30;

  private static final int HEAVY_JOB_CPU_SECONDS = 60;
  private static final double BUSY_LOAD = 0.9;
  private static final int JOBS_PER_PROCESSOR_MAX = 3;
  private static final long BYTES_PER_JOB = 3L << 30;
  private static final int IDLE_WORKERS_MAX = 3;

  private record Finished(Job job, Worker worker, Result result, Duration wall) {}

  private final OperatingSystemMXBean machine =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
  private final int processors = machine.getAvailableProcessors();
  private final int jobsMax =
      Math.clamp(
          machine.getTotalMemorySize() / BYTES_PER_JOB, 1, JOBS_PER_PROCESSOR_MAX * processors);
  private final List<Job> pending;
  private final List<Job> running = new ArrayList<>();
  private final List<Worker> idle = new ArrayList<>();
  private final List<String> jvmOptions;
  private final Durations durations;
  private final Report report;
  private long sampledNanos = System.nanoTime();

  Scheduler(List<Job> jobs, List<String> jvmOptions, Durations durations, Report report) {
    this.jvmOptions = jvmOptions;
    this.durations = durations;
    this.report = report;
    pending = new ArrayList<>(jobs);
    pending.sort(Comparator.comparingLong(durations::expectedSeconds).reversed());
  }

  void run() throws IOException, InterruptedException, ExecutionException {
    List<Future<?>> stopping = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      CompletionService<Finished> completions = new ExecutorCompletionService<>(threads);
      while (!pending.isEmpty() || !running.isEmpty()) {
        while (!pending.isEmpty() && hasRoom()) {
          start(next(), completions);
        }
        Future<Finished> completion = completions.poll(1, SECONDS);
        if (completion != null) {
          finish(completion.get());
        }
        for (Worker worker : List.copyOf(idle)) {
          if (idle.size() > IDLE_WORKERS_MAX || pending.stream().noneMatch(worker::canRun)) {
            idle.remove(worker);
            stopping.add(
                threads.submit(
                    () -> {
                      worker.stop();
                      return worker;
                    }));
          }
        }
      }
    }
    for (Future<?> stop : stopping) {
      stop.get();
    }
  }

  private boolean hasRoom() {
    boolean unused = false;
    if (System.nanoTime() - sampledNanos >= SECONDS.toNanos(1)) {
      sampledNanos = System.nanoTime();
      unused = machine.getCpuLoad() < BUSY_LOAD;
    }
    if (running.stream().anyMatch(Job::alone)) {
      return false;
    }
    if (heavyJobsRunning() > processors && pending.stream().allMatch(this::isHeavy)) {
      return false;
    }
    return running.size() < jobsMax && (running.size() < processors || unused);
  }

  private long heavyJobsRunning() {
    return running.stream().filter(this::isHeavy).count();
  }

  private Job next() {
    List<Job> light = pending.stream().filter(job -> !isHeavy(job)).toList();
    boolean saturated = heavyJobsRunning() >= processors;
    List<Job> jobs = saturated && !light.isEmpty() ? light : pending;
    return first(pending, Job::alone)
        .or(() -> first(jobs, job -> durations.expectedSeconds(job) >= LONG_JOB_SECONDS))
        .or(() -> first(jobs, job -> idleWorker(job).isPresent()))
        .or(() -> first(jobs, job -> running.stream().noneMatch(job::sharesJvmWith)))
        .orElseGet(jobs::getFirst);
  }

  /// Most classes of the long suites start servers, so they count as heavy until they have run.
  private boolean isHeavy(Job job) {
    if (job.suite() != Suite.QUICK && !durations.hasCpuTime(job)) {
      return true;
    }
    return durations.expectedCpuSeconds(job) >= HEAVY_JOB_CPU_SECONDS;
  }

  private static Optional<Job> first(List<Job> jobs, Predicate<Job> condition) {
    return jobs.stream().filter(condition).findFirst();
  }

  private Optional<Worker> idleWorker(Job job) {
    return idle.stream().filter(worker -> worker.canRun(job)).findFirst();
  }

  private void start(Job job, CompletionService<Finished> completions) throws IOException {
    Optional<Worker> reused = idleWorker(job);
    Worker worker = reused.isPresent() ? reused.get() : new Worker(job, jvmOptions);
    idle.remove(worker);
    pending.remove(job);
    running.add(job);
    long start = System.nanoTime();
    var _ =
        completions.submit(
            () -> {
              Result result =
                  worker.run(job.className(), job.suite().classTimeout(), report.logOf(job));
              return new Finished(job, worker, result, Duration.ofNanos(System.nanoTime() - start));
            });
  }

  private void finish(Finished finished) throws IOException {
    running.remove(finished.job());
    idle.add(finished.worker());
    durations.record(finished.job(), finished.wall(), finished.result().cpu());
    report.add(finished.job(), finished.result(), finished.wall());
  }
}
