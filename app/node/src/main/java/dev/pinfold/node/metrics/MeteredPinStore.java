package dev.pinfold.node.metrics;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.ForwardingPinStore;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Submission;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A [PinStore] decorator that records latencies, outcomes and the last write failure. Thread-safe
/// if the underlying store is.
public final class MeteredPinStore extends ForwardingPinStore {

  private final PinStore store;
  private final StoreMetrics metrics;
  private final SlowOperations slow;
  private volatile @Nullable Problem writeFailure;

  /// @param slowFrom the threshold for logging slow operations; zero disables the log
  public MeteredPinStore(PinStore store, StoreMetrics metrics, Duration slowFrom) {
    this.store = store;
    this.metrics = metrics;
    this.slow = new SlowOperations(slowFrom);
  }

  private void over(String operation, String outcome, long start) {
    long now = System.nanoTime();
    long nanos = now - start;
    metrics.operation(operation, outcome, nanos);
    slow.operation(operation, outcome, nanos, now);
  }

  /// Returns why the last write may not be durable, or null if it succeeded. A shared store reports
  /// its own outages: behind a load balancer, an unready server would get no write that clears one.
  public @Nullable Problem writeFailure() {
    return writeFailure;
  }

  @Override
  protected PinStore delegate() {
    return store;
  }

  @Override
  protected <T extends @Nullable Object> T call(String operation, Supplier<T> call) {
    long start = System.nanoTime();
    String outcome = "defect";
    try {
      T result = call.get();
      outcome = "ok";
      return result;
    } catch (ProblemException e) {
      outcome = word(e.problem().kind());
      throw e;
    } finally {
      over(operation, outcome, start);
    }
  }

  private static String word(Problem.Kind kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }

  @Override
  public List<Outcome> apply(List<Submission> batch) {
    if (batch.isEmpty()) {
      return store.apply(batch);
    }
    String operation = batch.size() == 1 ? StoreMetrics.word(batch.getFirst().command()) : "batch";
    long start = System.nanoTime();
    String outcome = "defect";
    try {
      List<Outcome> outcomes = store.apply(batch);
      outcome = note(batch, outcomes);
      return outcomes;
    } catch (ProblemException e) {
      outcome = word(e.problem().kind());
      throw e;
    } finally {
      over(operation, outcome, start);
    }
  }

  @Override
  public boolean hasTransactions() {
    return delegate().hasTransactions();
  }

  @Override
  public List<Outcome> tryAtomically(List<Submission> batch) {
    long start = System.nanoTime();
    List<Outcome> outcomes = store.tryAtomically(batch);
    if (!outcomes.isEmpty()) {
      over("batch", note(batch, outcomes), start);
    }
    return outcomes;
  }

  /// Records the outcome of each command.
  ///
  /// @return the worst outcome in the batch
  private String note(List<Submission> batch, List<Outcome> outcomes) {
    boolean refused = false;
    boolean unknown = false;
    for (int i = 0; i < outcomes.size(); i++) {
      Outcome outcome = outcomes.get(i);
      metrics.command(batch.get(i).command(), outcome);
      switch (outcome) {
        case Outcome.Done _, Outcome.Stale _ -> {}
        case Outcome.Refused _ -> refused = true;
        case Outcome.Unknown(Problem problem) -> {
          unknown = true;
          if (problem.kind() != Problem.Kind.CANCELLED && !store.isShared()) {
            writeFailure = problem;
          }
        }
      }
    }
    if (!unknown) {
      // Rejected commands write nothing, so only a completed one proves that writes work again.
      if (writeFailure != null && outcomes.stream().anyMatch(Outcome.Done.class::isInstance)) {
        writeFailure = null;
      }
      return refused ? "refused" : "ok";
    }
    return "unknown";
  }

  @Override
  public void close() {
    store.close();
  }
}
