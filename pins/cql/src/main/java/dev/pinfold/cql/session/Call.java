package dev.pinfold.cql.session;

import dev.pinfold.base.Backoff;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.session.Observer.Outcome;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One statement in flight. It waits for admission, is sent, and is retried while a retry may help
/// and the deadline allows.
///
/// Its steps run sequentially, on any thread.
///
/// @param <T> the response type
final class Call<T> {

  /// State shared by all calls.
  ///
  /// @param timer for waits; its tasks must not block
  record Ground(
      Patience patience,
      InFlight inFlight,
      Breaker breaker,
      ScheduledExecutorService timer,
      RandomGenerator random) {}

  /// The end of a call, with one of `answer` and `failure`.
  ///
  /// @param retries number of retries
  record End<T>(@Nullable T answer, @Nullable Failure failure, int retries) {}

  private final Ground ground;
  private final boolean repeatable;
  private final Function<Duration, CompletionStage<T>> send;
  private final long deadline;
  private final CompletableFuture<End<T>> end = new CompletableFuture<>();

  private int attempts;

  private Call(Ground ground, boolean repeatable, Function<Duration, CompletionStage<T>> send) {
    this.ground = ground;
    this.repeatable = repeatable;
    this.send = send;
    this.deadline = System.nanoTime() + ground.patience().request().toNanos();
  }

  /// Starts a call. The future completes exceptionally only on an internal error.
  ///
  /// @param repeatable whether a failed attempt may be repeated
  /// @param send receives the time limit of the attempt
  static <T> CompletableFuture<End<T>> start(
      Ground ground, boolean repeatable, Function<Duration, CompletionStage<T>> send) {
    Call<T> call = new Call<>(ground, repeatable, send);
    call.queue();
    return call.end;
  }

  private void queue() {
    if (ground.breaker().refuses()) {
      refuseOpen();
      return;
    }
    InFlight.Place place = ground.inFlight().enter();
    if (place.had().isDone()) {
      go(place.had().join());
      return;
    }
    CompletableFuture<Void> _ = place.had().thenAccept(this::go).exceptionally(this::defect);
    try {
      Future<?> timeout =
          ground
              .timer()
              .schedule(
                  () -> ground.inFlight().giveUp(place),
                  deadline - System.nanoTime(),
                  TimeUnit.NANOSECONDS);
      CompletableFuture<Void> _ = place.had().thenRun(() -> timeout.cancel(false));
    } catch (RejectedExecutionException _) {
      // The session is closing.
      ground.inFlight().giveUp(place);
    }
  }

  /// The timer would discard a failure, and the caller would wait forever.
  private void retry() {
    try {
      queue();
    } catch (RuntimeException | Error e) {
      end.completeExceptionally(e);
    }
  }

  private void go(boolean entered) {
    if (!entered) {
      fail(
          Outcome.OVERLOADED,
          Failure.overloaded("too many statements are queued, or one waited too long"));
      return;
    }
    if (!ground.breaker().admits()) {
      ground.inFlight().leave();
      refuseOpen();
      return;
    }
    long left = deadline - System.nanoTime();
    Duration limit = repeatable ? ground.patience().attempt() : ground.patience().request();
    Duration allowed = left < limit.toNanos() ? Duration.ofNanos(Math.max(1_000_000, left)) : limit;
    attempts++;
    CompletionStage<T> sent;
    try {
      sent = send.apply(allowed);
    } catch (RuntimeException | Error e) {
      // The driver refuses some statements at once.
      sent = CompletableFuture.failedStage(e);
    }
    CompletionStage<Void> _ = sent.handle(this::ended).exceptionally(this::defect);
  }

  private @Nullable Void ended(@Nullable T answer, @Nullable Throwable error) {
    Failure failure = error == null ? null : Failure.of(error);
    ground.breaker().ended(failure == null || failure.answered());
    ground.inFlight().leave();
    if (failure == null) {
      end.complete(new End<>(answer, null, attempts - 1));
    } else {
      failed(failure);
    }
    return null;
  }

  private @Nullable Void defect(Throwable defect) {
    end.completeExceptionally(defect);
    return null;
  }

  private void failed(Failure failure) {
    Patience patience = ground.patience();
    long wait = waitNanos(patience);
    if (!repeatable
        || !failure.repeatable()
        || attempts > failure.retries(patience)
        || deadline - System.nanoTime() <= wait) {
      end.complete(new End<>(null, failure, Math.max(0, attempts - 1)));
      return;
    }
    try {
      Future<?> _ = ground.timer().schedule(this::retry, wait, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException _) {
      // The session is closing.
      end.complete(new End<>(null, failure, attempts - 1));
    }
  }

  private long waitNanos(Patience patience) {
    Duration delay = Backoff.delay(patience.retryFirst(), patience.retryLongest(), attempts - 1);
    return Backoff.jitter(delay, ground.random()).toNanos();
  }

  /// Fails without an attempt, as the breaker is open.
  private void refuseOpen() {
    Duration pause = ground.breaker().remaining();
    fail(
        Outcome.UNAVAILABLE,
        Failure.unavailable(
                "the circuit breaker is open because the database has stopped responding")
            .with("tried-again-in-ms", Math.max(1, pause.toMillis())));
  }

  private void fail(Outcome outcome, Problem problem) {
    end.complete(
        new End<>(
            null, new Failure(outcome, problem, false, true, true), Math.max(0, attempts - 1)));
  }

  /// The answer of a call.
  ///
  /// @throws ProblemException the problem of a failed one
  static <T> T answer(End<T> end) {
    Failure failure = end.failure();
    if (failure != null) {
      throw new ProblemException(failure.problem());
    }
    return Objects.requireNonNull(end.answer());
  }
}
