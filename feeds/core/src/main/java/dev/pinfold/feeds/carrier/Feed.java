package dev.pinfold.feeds.carrier;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Threads;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.Source;
import dev.pinfold.feeds.carrier.FeedStatus.State;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A source that is carried to a sink, by a thread of its own or by who calls [#catchUp]. Writers
/// of the source never wait for it, and keep nothing for it.
///
/// Safe for use by many threads.
public final class Feed implements AutoCloseable {
  private static final Duration LOOK_AGAIN = Duration.ofSeconds(1);

  /// How long a sink has for what is under way when the feed ends.
  private static final Duration GRACE = Duration.ofSeconds(5);

  private final FeedPlan plan;
  private final Source source;
  private final Sink sink;
  private final Notes notes;
  private final Clock clock;
  private final Copies copies;
  private final Lease lease;
  private final Semaphore news = new Semaphore(0);
  private volatile FeedStatus status;
  private volatile Orders orders = Orders.NONE;
  private volatile boolean closed;
  private volatile @Nullable Thread thread;
  private long ordersNanos = System.nanoTime();

  /// A feed that does nothing yet. Closing it closes the sink.
  public Feed(FeedPlan plan, Source source, Sink sink, Notes notes, Clock clock) {
    this.plan = plan;
    this.source = source;
    this.sink = sink;
    this.notes = notes;
    this.clock = clock;
    this.copies = new Copies(plan, source, sink, notes, clock);
    this.lease = new Lease(notes);
    this.status = FeedStatus.starting(clock.millis());
  }

  /// Starts its thread.
  ///
  /// @param isShared whether other servers may have the same feed now, so that it needs a lease
  public void start(BooleanSupplier isShared) {
    thread = Thread.ofPlatform().name("feed-" + plan.name()).daemon().start(() -> run(isShared));
  }

  /// Keeps the lease during a step that takes longer than it lasts.
  private void keepLease(BooleanSupplier isShared) {
    while (!closed) {
      try {
        if (isShared.getAsBoolean()) {
          lease.keep(status);
        }
      } catch (ProblemException e) {
        status = status.with(status.state(), Copies.reason(e));
      }
      LockSupport.parkNanos(LOOK_AGAIN.toNanos());
    }
  }

  private void run(BooleanSupplier isShared) {
    Thread keeper = Thread.startVirtualThread(() -> keepLease(isShared));
    try {
      while (!closed) {
        long wait = Math.min(LOOK_AGAIN.toNanos(), step(isShared.getAsBoolean()));
        boolean _ = news.tryAcquire(wait, TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      closed = true;
      LockSupport.unpark(keeper);
      Threads.join(keeper);
      end();
    }
  }

  private long step(boolean isShared) {
    try {
      readOrders();
      FeedStatus told = isShared ? lease.claim(status) : null;
      if (told != null) {
        copies.abandon();
        status = told;
      } else if (orders.paused()) {
        copies.leave();
        status = status.with(State.PAUSED, null);
      } else {
        long wait = copies.step(orders, this::order);
        status = copies.status(status, orders);
        return wait;
      }
    } catch (IOException | RuntimeException e) {
      copies.failed(e);
      status = status.with(status.state(), Copies.reason(e));
    }
    return LOOK_AGAIN.toNanos();
  }

  private synchronized void readOrders() {
    if (System.nanoTime() - ordersNanos >= 0) {
      orders = Orders.in(notes);
      ordersNanos = System.nanoTime() + LOOK_AGAIN.toNanos();
    }
  }

  private synchronized void order(UnaryOperator<Orders> change) {
    orders = Orders.change(notes, change);
    news.release();
  }

  /// Carries in this thread until the sink durably has all changes, and all orders are fulfilled;
  /// or until a step fails, or the feed is held or paused. For a feed that is not started.
  public FeedStatus catchUp() {
    while (true) {
      long wait = step(false);
      FeedStatus now = status();
      if (now.failure() != null
          || now.state() == State.HELD
          || now.state() == State.PAUSED
          || (now.state() == State.FOLLOWING && copies.isAtRest())) {
        try {
          copies.leave();
        } catch (IOException e) {
          status = status.with(status.state(), Copies.reason(e));
        }
        return status();
      }
      LockSupport.parkNanos(wait);
    }
  }

  /// Whether the progress that a sink has is that of a copy with all rows.
  public static boolean isWhole(String progress) {
    return Progress.parse(progress).whole();
  }

  public FeedPlan plan() {
    return plan;
  }

  /// How many rows the source has at most.
  public long rows() {
    return source.count();
  }

  /// How it is, with orders that were just given. Asks neither store nor sink.
  public FeedStatus status() {
    Orders given = orders;
    FeedStatus now = status;
    if (now.state() != State.FOLLOWING && now.state() != State.CHECKING) {
      return now;
    }
    if (given.rebuild() != 0) {
      return now.with(State.REBUILDING, now.failure());
    }
    return given.check() > now.answered() ? now.with(State.CHECKING, now.failure()) : now;
  }

  /// Leaves the sink alone behind the step that is under way, also after a restart.
  public void pause() {
    order(given -> given.withPaused(true));
  }

  /// Goes on.
  ///
  /// @param yes whether a feed that is held may remove all that its sink has
  public void resume(boolean yes) {
    boolean mayEmpty = yes && status.state() == State.HELD;
    order(given -> given.withPaused(false).withMayEmpty(mayEmpty));
  }

  /// Has all rows compared, and those mended that differ.
  public void check() {
    order(given -> given.withCheck(clock.millis()));
  }

  /// Has a new copy made beside the old one, which it then replaces.
  ///
  /// @throws ProblemException `feed_not_rebuildable`
  public void rebuild() {
    if (!(sink instanceof Sink.Rebuildable)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  "feed_not_rebuildable",
                  "this sink has no second copy to switch to; a check mends it in place")
              .with("feed", plan.name()));
    }
    order(given -> given.rebuild() == 0 ? given.withRebuild(clock.millis()) : given);
  }

  /// A row that is set aside.
  ///
  /// @param row as it is now; null if it is its removal that was refused
  public record Refused(String key, String reason, @Nullable Row row) {}

  /// The rows that are set aside, up to 1,000; each is read when it is its turn.
  public Stream<Refused> refused() {
    return SetAside.stored(notes).entries().stream()
        .map(
            entry ->
                new Refused(
                    entry.key(), entry.reason(), source.read(List.of(entry.key())).getFirst()));
  }

  private void end() {
    try (sink) {
      copies.leave();
      lease.release();
    } catch (IOException | RuntimeException e) {
      copies.failed(e);
    }
  }

  @Override
  public void close() {
    closed = true;
    Thread running = thread;
    if (running == null) {
      end();
      return;
    }
    news.release();
    try {
      running.join(GRACE);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    running.interrupt();
    Threads.join(running);
  }
}
