package dev.pinfold.feeds.carrier;

import dev.pinfold.base.Backoff;
import dev.pinfold.base.Disk;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.Source;
import dev.pinfold.feeds.carrier.FeedStatus.State;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.time.Clock;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Manages the live copy and, during a rebuild, its replacement. Each has its own synchronizer and
/// position, so a rebuild can replace a copy that no longer accepts writes.
///
/// Used by one thread.
final class FeedCopies {
  private static final System.Logger LOG = System.getLogger(FeedCopies.class.getName());

  private final FeedPlan plan;
  private final Source source;
  private final Sink sink;
  private final Notes notes;
  private final Clock clock;
  private final LongAdder carried = new LongAdder();
  private final Seldom seldom = new Seldom();
  private @Nullable RetryingSynchronizer live;
  private @Nullable RetryingSynchronizer next;
  private long failures;
  private long rebuildSteps;

  /// Whether the second copy was dropped since the last rebuild ran in this process.
  private boolean discarded;

  /// A failed switch to the rebuilt copy, which is retried when it is due or the commands change.
  private record FailedSwitch(Exception cause, FeedCommands orders, long dueNanos) {}

  private @Nullable FailedSwitch failedSwitch;
  private final Backoff switchBackoff;

  FeedCopies(FeedPlan plan, Source source, Sink sink, Notes notes, Clock clock) {
    this.plan = plan;
    this.source = source;
    this.sink = sink;
    this.notes = notes;
    this.clock = clock;
    this.switchBackoff =
        new Backoff(Duration.ofSeconds(1), RetryingSynchronizer.backoffMax(plan, sink));
  }

  /// Does what is due.
  ///
  /// @param fulfil strikes out an order
  /// @return nanoseconds until more is
  long step(FeedCommands orders, Consumer<UnaryOperator<FeedCommands>> fulfil) throws IOException {
    boolean reopens = live == null;
    if (live == null) {
      live = connect(DeadLetters.load(notes), 0, sink::open);
    }
    SinkSynchronizer carrier = live.carrier();
    long wait = live.step(orders);
    Progress progress = carrier.progress();
    if (orders.mayEmpty() && progress != null && live.failure() == null) {
      fulfil.accept(given -> given.withMayEmpty(false));
    }
    if (orders.rebuild() != 0 && !(sink instanceof Sink.Rebuildable)) {
      // The feed went to another system when it was ordered.
      fulfil.accept(given -> given.withRebuild(0));
    }
    if (next != null && next.carrier().build() != orders.rebuild()) {
      abandonNext();
    }
    if (orders.rebuild() != 0) {
      discarded = false;
    } else if (orders.cancelled() && !discarded && live.failure() == null) {
      // One attempt suffices, because the next rebuild also drops what is left.
      discarded = true;
      if (sink instanceof Sink.Rebuildable twice) {
        twice.dropNext();
      }
    }
    // Reopening can outlast the backoff, and only a step that returns updates the status.
    if (failedSwitch != null
        && failedSwitch.orders().equals(orders)
        && (reopens || failedSwitch.dueNanos() - System.nanoTime() > 0)) {
      return wait;
    }
    failedSwitch = null;
    if (orders.rebuild() == 0 || carrier.isHeld() || !(sink instanceof Sink.Rebuildable twice)) {
      return wait;
    }
    try {
      if (progress != null && progress.build() == orders.rebuild()) {
        abandonNext();
        twice.dropNext();
        fulfil.accept(given -> given.withRebuildDone(orders.rebuild()));
        switchBackoff.reset();
        return 0;
      }
      long rebuildWait = rebuild(live, twice, orders);
      if (next == null || next.failure() == null) {
        rebuildSteps++;
      }
      return Math.min(wait, rebuildWait);
    } catch (IOException | RuntimeException e) {
      failedSwitch =
          new FailedSwitch(e, orders, System.nanoTime() + switchBackoff.next().toNanos());
      throw e;
    }
  }

  private long rebuild(RetryingSynchronizer first, Sink.Rebuildable twice, FeedCommands orders)
      throws IOException {
    if (next == null) {
      next =
          connect(
              new DeadLetters(notes), orders.rebuild(), () -> openNext(twice, orders.rebuild()));
    }
    RetryingSynchronizer second = next;
    long wait = second.step(orders);
    if (second.failure() != null || !second.carrier().isCurrent()) {
      return wait;
    }
    // It may not have seen yet that the store lacks nearly all of its rows.
    first.hurry();
    first.step(orders);
    if (first.carrier().isHeld()) {
      return wait;
    }
    second.leave();
    second.carrier().aside().save();
    abandon();
    twice.promote();
    LOG.log(System.Logger.Level.INFO, "feed " + plan.name() + " switched to its rebuilt copy");
    return 0;
  }

  /// Opens the second copy, first deleting one left over from another rebuild.
  private static Copy openNext(Sink.Rebuildable twice, long order) throws IOException {
    Progress found;
    try (Copy left = twice.openNext()) {
      found = SinkSynchronizer.stored(left);
    }
    if (found != null && found.build() != order) {
      twice.dropNext();
    }
    return twice.openNext();
  }

  private RetryingSynchronizer connect(
      DeadLetters aside, long build, RetryingSynchronizer.Opener opener) {
    return new RetryingSynchronizer(
        plan,
        sink,
        new SinkSynchronizer(plan, source, aside, carried, clock, build),
        opener,
        this::failed);
  }

  /// Counts a failure, and logs one a minute.
  void failed(Exception failure) {
    failures++;
    boolean isDefect =
        !(failure instanceof IOException
            || failure instanceof UncheckedIOException
            || failure instanceof ProblemException);
    seldom.say(
        "",
        more ->
            LOG.log(
                System.Logger.Level.WARNING,
                "feed " + plan.name() + " failed and will retry: " + reason(failure) + more,
                isDefect ? failure : null));
  }

  static String reason(Exception failure) {
    if (failure instanceof FileSystemException file) {
      return file.getFile() + ": " + Disk.reason(file);
    }
    return Objects.requireNonNullElse(failure.getMessage(), failure.toString());
  }

  /// Returns the status after a step.
  FeedStatus status(FeedStatus before, FeedCommands orders) {
    if (live == null) {
      // The step has promoted the second copy, and the next one completes the rebuild.
      return before.with(State.REBUILDING, null);
    }
    SinkSynchronizer carrier = live.carrier();
    Exception failure = live.failure() != null || next == null ? live.failure() : next.failure();
    if (failure == null && failedSwitch != null) {
      failure = failedSwitch.cause();
    }
    Progress progress =
        Objects.requireNonNullElse(
            carrier.progress(), new Progress("", 0, null, 0, 0, null, 0, 0, 0));
    Progress walking = next == null ? progress : next.carrier().progress();
    Progress.Walk walk = walking == null ? null : walking.walk();
    long now = clock.millis();
    return new FeedStatus(
        state(carrier, orders, before),
        progress.position(),
        walk == null ? 0 : walk.rows(),
        carried.sum(),
        failures,
        carrier.aside().count(),
        failure == null ? now : before.moved(),
        live.failure() == null && carrier.isCurrent() ? now : before.current(),
        progress.checked(),
        progress.answered(),
        progress.differences(),
        failure == null ? null : reason(failure));
  }

  private static State state(SinkSynchronizer carrier, FeedCommands orders, FeedStatus before) {
    Progress progress = carrier.progress();
    if (carrier.isHeld()) {
      return State.HELD;
    }
    if (orders.rebuild() != 0) {
      return State.REBUILDING;
    }
    if (progress == null) {
      return State.STARTING;
    }
    if (!progress.whole() || (before.state() == State.COPYING && !carrier.isCurrent())) {
      return State.COPYING;
    }
    return progress.walk() == null ? State.FOLLOWING : State.CHECKING;
  }

  /// Returns the number of steps in which a rebuild did not fail.
  long rebuildSteps() {
    return rebuildSteps;
  }

  /// Returns whether the copy was current at the last poll and no rebuild is running.
  boolean isAtRest() {
    return live != null && next == null && live.carrier().isCurrent();
  }

  /// Saves the progress of both, and closes them.
  void leave() throws IOException {
    failedSwitch = null;
    try {
      if (live != null) {
        live.leave();
      }
      if (next != null) {
        next.leave();
      }
    } finally {
      abandon();
    }
  }

  /// Closes both without saving.
  void abandon() {
    if (live != null) {
      live.abandon();
      live = null;
    }
    abandonNext();
  }

  private void abandonNext() {
    if (next != null) {
      next.abandon();
      next = null;
    }
  }
}
