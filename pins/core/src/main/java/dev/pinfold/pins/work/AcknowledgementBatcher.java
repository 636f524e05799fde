package dev.pinfold.pins.work;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Submission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Applies the concurrent acknowledgements of all agents as one batch (group commit), for a store
/// that [combines][PinStore#combinesAcknowledgements] those of one pin.
///
/// A batch stays open until the previous batch has been applied, and for a short window after that.
/// Its agents get their responses at the same time, so their next requests meet in one batch again.
/// No request is answered before its acknowledgements are durable.
///
/// Thread-safe.
public final class AcknowledgementBatcher {

  /// Longer than the time for which an agent collects results before it sends them.
  public static final Duration WINDOW = Duration.ofMillis(150);

  /// Limits how long a batch that is stuck delays the next one.
  private static final Duration PREVIOUS_WAIT_MAX = Duration.ofSeconds(5);

  private final Function<List<Submission>, List<Outcome>> store;
  private final Duration window;
  private @Nullable Batch open;
  private CountDownLatch lastApplied = new CountDownLatch(0);

  public AcknowledgementBatcher(Function<List<Submission>, List<Outcome>> store, Duration window) {
    this.store = store;
    this.window = window;
  }

  /// Adds acknowledgements to the open batch, and waits for their outcomes.
  public List<Outcome> apply(List<Submission> submissions) {
    Batch batch;
    int from;
    synchronized (this) {
      batch = open;
      if (batch == null || batch.submissions.size() + submissions.size() > PinStore.BATCH_MAX) {
        batch = new Batch(lastApplied);
        // Its own thread, so that the deadline of one request does not cancel the others.
        Thread.ofVirtual().name("acknowledgements").start(batch.outcomes);
        open = batch;
      }
      from = batch.submissions.size();
      batch.submissions.addAll(submissions);
    }
    return await(batch).subList(from, from + submissions.size());
  }

  private static List<Outcome> await(Batch batch) {
    try {
      return batch.outcomes.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CANCELLED,
              ErrorCodes.INTERRUPTED,
              "Interrupted while waiting for the store."),
          e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof ProblemException failure
          ? new ProblemException(failure.problem(), failure)
          : new IllegalStateException("applying acknowledgements failed", e.getCause());
    }
  }

  private final class Batch implements Callable<List<Outcome>> {
    /// Guarded by the batcher while this batch is open.
    private final List<Submission> submissions = new ArrayList<>();

    private final FutureTask<List<Outcome>> outcomes = new FutureTask<>(this);
    private final CountDownLatch previous;

    Batch(CountDownLatch previous) {
      this.previous = previous;
    }

    @Override
    public List<Outcome> call() throws InterruptedException {
      CountDownLatch applied = new CountDownLatch(1);
      try {
        boolean _ = previous.await(PREVIOUS_WAIT_MAX.toNanos(), TimeUnit.NANOSECONDS);
        Thread.sleep(window);
      } finally {
        close(applied);
      }
      try {
        return store.apply(submissions);
      } finally {
        applied.countDown();
      }
    }

    private void close(CountDownLatch applied) {
      synchronized (AcknowledgementBatcher.this) {
        lastApplied = applied;
        if (equals(open)) {
          open = null;
        }
      }
    }
  }
}
