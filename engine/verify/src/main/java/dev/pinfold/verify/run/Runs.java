package dev.pinfold.verify.run;

import dev.pinfold.verify.explore.TooManyStates;
import dev.pinfold.verify.tool.ToolFailure;
import dev.pinfold.verify.tool.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/// Runs checks in parallel, starting them in order. Most tools are single-threaded.
public final class Runs implements AutoCloseable {

  private final int atOnce;
  private final ExecutorService threads;
  private final List<Future<Row>> rows = new ArrayList<>();

  /// Fair, so that an exclusive check, which needs all permits, does not starve.
  private final Semaphore free;

  private Runs(int atOnce) {
    this.atOnce = atOnce;
    this.threads = Executors.newFixedThreadPool(atOnce, Thread.ofPlatform().daemon().factory());
    this.free = new Semaphore(atOnce, true);
  }

  /// Starts all checks.
  ///
  /// @param atOnce the maximum number of parallel checks
  /// @param run runs one check
  public static Runs of(List<Check> checks, int atOnce, Function<Check, Row> run) {
    Runs runs = new Runs(atOnce);
    for (Check check : checks) {
      runs.rows.add(runs.threads.submit(() -> runs.inTurn(check, run)));
    }
    return runs;
  }

  /// Waits for a check and returns its result.
  public Row row(int number) {
    try {
      return rows.get(number).get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("interrupted");
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
  }

  /// Cancels the running checks and kills their tools.
  @Override
  public void close() {
    threads.shutdownNow();
  }

  private Row inTurn(Check check, Function<Check, Row> run) throws InterruptedException {
    int share = check.alone() ? atOnce : 1;
    free.acquire(share);
    try {
      return run.apply(check);
    } finally {
      free.release(share);
    }
  }

  /// Runs one check on the calling thread.
  public static Row run(Check check) {
    if (!check.missing().isEmpty()) {
      return Row.of(check, -1, 0, "left out", "no " + check.missing(), null);
    }
    long start = System.nanoTime();
    try {
      Verdict verdict = check.run().get();
      String result = verdict.violated() == null ? Row.HOLDS : verdict.violated();
      boolean asExpected = Objects.equals(verdict.violated(), check.expected());
      return Row.of(check, verdict.states(), seconds(start), result, verdict.note(), asExpected);
    } catch (ToolFailure | TooManyStates e) {
      return Row.of(check, -1, seconds(start), "failed", String.valueOf(e.getMessage()), false);
    } catch (OutOfMemoryError e) {
      // The check's memory is unreachable now, so the other checks can continue.
      return Row.of(check, -1, seconds(start), "failed", "not enough memory", false);
    }
  }

  private static double seconds(long start) {
    return (System.nanoTime() - start) / 1e9;
  }
}
