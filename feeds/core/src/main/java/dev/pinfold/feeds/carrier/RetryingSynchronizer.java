package dev.pinfold.feeds.carrier;

import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Sink;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs a synchronizer and reopens its copy after each failure. It retries indefinitely, with an
/// exponential backoff capped at [#backoffMax].
///
/// Used by one thread.
final class RetryingSynchronizer {
  private static final System.Logger LOG = System.getLogger(RetryingSynchronizer.class.getName());
  private static final Duration PAUSE_FIRST = Duration.ofMillis(100);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(30);

  /// Opens a copy.
  @FunctionalInterface
  interface Opener {
    Copy open() throws IOException;
  }

  private final FeedPlan plan;
  private final Sink sink;
  private final SinkSynchronizer carrier;
  private final Opener opener;
  private final Consumer<Exception> failures;
  private @Nullable Copy copy;
  private @Nullable Exception failure;
  private FeedCommands obeyed = FeedCommands.NONE;
  private long pause;
  private long retriedNanos = System.nanoTime();
  private long dueNanos = System.nanoTime();

  RetryingSynchronizer(
      FeedPlan plan,
      Sink sink,
      SinkSynchronizer carrier,
      Opener opener,
      Consumer<Exception> failures) {
    this.plan = plan;
    this.sink = sink;
    this.carrier = carrier;
    this.opener = opener;
    this.failures = failures;
  }

  /// Returns the longest delay between two attempts.
  static Duration backoffMax(FeedPlan plan, Sink sink) {
    Duration heartbeat = plan.pace().heartbeat();
    return sink.isMetered() || heartbeat.compareTo(PAUSE_MAX) < 0 ? heartbeat : PAUSE_MAX;
  }

  SinkSynchronizer carrier() {
    return carrier;
  }

  /// Why the last step failed; null if it did not.
  @Nullable Exception failure() {
    return failure;
  }

  /// Makes the next step due, whatever pause there is.
  void hurry() {
    dueNanos = System.nanoTime();
  }

  /// Does a step, if one is due or the orders are new.
  ///
  /// @return nanoseconds until the next
  long step(FeedCommands orders) {
    long wait = dueNanos - System.nanoTime();
    if (wait > 0 && orders.equals(obeyed)) {
      return wait;
    }
    obeyed = orders;
    try {
      Copy open = copy;
      if (open == null) {
        open = opener.open();
        copy = open;
        carrier.adopt(open);
      }
      wait = carrier.step(open, orders);
      failure = null;
      // A lasting fault may affect only a later step, so a few successes prove no recovery.
      if (!sink.isMetered()
          || System.nanoTime() - retriedNanos > plan.pace().heartbeat().toNanos()) {
        pause /= 2;
      }
    } catch (IOException | RuntimeException e) {
      failure = e;
      failures.accept(e);
      abandon();
      pause = Math.min(2 * pause + PAUSE_FIRST.toNanos(), backoffMax(plan, sink).toNanos());
      retriedNanos = System.nanoTime() + pause;
      wait = pause;
    }
    dueNanos = System.nanoTime() + wait;
    return wait;
  }

  /// Saves the progress and closes the copy; the next step opens it again.
  void leave() throws IOException {
    try (Copy open = copy) {
      copy = null;
      if (open != null) {
        carrier.leave(open);
      }
    }
  }

  /// Closes the copy without a word to it.
  void abandon() {
    try (Copy _ = copy) {
      copy = null;
    } catch (IOException | RuntimeException e) {
      LOG.log(
          System.Logger.Level.WARNING, "feed " + plan.name() + " could not close its sink: " + e);
    }
  }
}
