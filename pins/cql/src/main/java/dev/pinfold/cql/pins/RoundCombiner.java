package dev.pinfold.cql.pins;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Group commit: combines the items of concurrent callers into one round.
///
/// A caller that finds no round in progress starts at once, on its own thread. Those that arrive
/// during a round share the next one, which starts when its predecessor ends, when it is full, or
/// after a timeout. Full rounds therefore run in parallel, and a stalled round blocks no other.
///
/// Thread-safe.
final class RoundCombiner<T> {

  private final Consumer<List<T>> action;
  private final ToIntFunction<T> weight;
  private final int full;
  private final Duration timeout;

  /// The round that accepts further items.
  private @Nullable Round open;

  /// The round that started last, until it ends.
  private @Nullable Round running;

  /// @param full the total weight at which a round starts without waiting
  RoundCombiner(Consumer<List<T>> action, ToIntFunction<T> weight, int full, Duration timeout) {
    this.action = action;
    this.weight = weight;
    this.full = full;
    this.timeout = timeout;
  }

  /// Runs the action on `item`, possibly together with those of other callers. The wait ignores
  /// interrupts, because the round uses the item until it ends.
  void run(T item) {
    Round round;
    boolean immediate;
    synchronized (this) {
      round = open;
      immediate = round == null && running == null;
      if (round == null) {
        round = new Round();
        open = round;
        if (!immediate) {
          // Its own thread, so that the cancellation of one request does not affect the others.
          Thread.ofVirtual().name("cql-round").start(round::runLater);
        }
      }
      round.items.add(item);
      round.total += weight.applyAsInt(item);
      if (immediate || round.total >= full) {
        start(round);
      }
    }
    if (immediate) {
      round.runNow();
    } else {
      round.await();
    }
  }

  private synchronized void start(Round round) {
    if (round.equals(open)) {
      open = null;
      running = round;
      round.started.countDown();
    }
  }

  private synchronized void end(Round round) {
    if (round.equals(running)) {
      running = null;
      if (open != null) {
        start(open);
      }
    }
  }

  private final class Round {
    private final List<T> items = new ArrayList<>();
    private final CountDownLatch started = new CountDownLatch(1);
    private final CompletableFuture<@Nullable Void> done = new CompletableFuture<>();

    private int total;

    void await() {
      try {
        done.join();
      } catch (CompletionException e) {
        throw e.getCause() instanceof RuntimeException cause ? cause : e;
      }
    }

    void runNow() {
      try {
        action.accept(items);
      } finally {
        end(this);
      }
    }

    void runLater() {
      try {
        try {
          boolean _ = started.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } finally {
          start(this);
        }
        runNow();
        done.complete(null);
      } catch (InterruptedException | RuntimeException | Error e) {
        done.completeExceptionally(e);
      }
    }
  }
}
