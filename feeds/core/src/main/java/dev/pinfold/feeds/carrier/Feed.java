package dev.pinfold.feeds.carrier;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Threads;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.Source;
import dev.pinfold.feeds.carrier.FeedStatus.State;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A change feed: delivers a source to a sink, on its own thread or on the thread that calls
/// [#catchUp]. Writers to the source never wait for the feed and retain nothing for it.
///
/// Safe for use by many threads.
public final class Feed implements AutoCloseable {
  private static final RecordTable<StatusLease.Stored<FeedStatus>> LEASES =
      RecordTable.of(RecordKind.FEED_LEASES, new TypeReference<>() {});

  private static final Duration LOOK_AGAIN = Duration.ofSeconds(1);
  private static final Duration LEASE = Duration.ofSeconds(30);

  /// The time that in-flight writes get to finish when the feed closes.
  private static final Duration GRACE = Duration.ofSeconds(5);

  private final FeedPlan plan;
  private final Source source;
  private final Sink sink;
  private final Notes notes;
  private final Clock clock;
  private final FeedCopies copies;
  private final StatusLease<FeedStatus> lease;
  private final PeriodicTask delivery;
  private final PeriodicTask leaseKeeper;
  private volatile FeedStatus status;
  private volatile FeedCommands orders = FeedCommands.NONE;
  private volatile Supplier<@Nullable String> suspension = () -> null;
  private volatile BooleanSupplier isShared = () -> false;
  private volatile @Nullable BooleanSupplier assignment;
  private volatile boolean started;
  private boolean assigned;
  private long ordersNanos = System.nanoTime();

  /// A feed that does nothing yet. Closing it closes the sink.
  public Feed(FeedPlan plan, Source source, Sink sink, Notes notes, Clock clock) {
    this(plan, source, sink, notes, clock, StatusLease.Timing.of(LEASE));
  }

  /// Creates a feed whose lease has the given timing. The feed renews it at most once per second.
  public Feed(
      FeedPlan plan,
      Source source,
      Sink sink,
      Notes notes,
      Clock clock,
      StatusLease.Timing timing) {
    this.plan = plan;
    this.source = source;
    this.sink = sink;
    this.notes = notes;
    this.clock = clock;
    this.copies = new FeedCopies(plan, source, sink, notes, clock);
    this.lease =
        new StatusLease<>(
            () -> notes.get(Notes.Kind.LEASE),
            change -> notes.update(Notes.Kind.LEASE, change::apply),
            LEASES,
            timing);
    this.status = FeedStatus.starting(clock.millis());
    this.delivery = new PeriodicTask("feed-" + plan.name(), this::deliver, this::failed);
    this.leaseKeeper =
        new PeriodicTask(delivery.name() + "-lease", this::keepLease, this::showFailure)
            .on(Thread.ofVirtual());
  }

  /// Starts its thread.
  ///
  /// @param isShared whether other servers may have the same feed now, so that it needs a lease
  public void start(BooleanSupplier isShared) {
    this.isShared = isShared;
    started = true;
    leaseKeeper.start();
    delivery.start();
  }

  /// Makes the feed take its lease at once, without waiting for the holder to time out. Call it
  /// before [#start], on a server that has just won an election.
  public void preempt() {
    lease.preempt();
  }

  /// Makes this server run a shared feed exactly while the supplier says so, instead of competing
  /// for it. Call it before [#start].
  public void assignWhile(BooleanSupplier isAssigned) {
    assignment = isAssigned;
  }

  /// Pauses the feed while the supplier returns a reason. Call it before [#start].
  public void suspendWhile(Supplier<@Nullable String> reason) {
    suspension = reason;
  }

  /// Keeps the lease during a step that takes longer than it lasts.
  private Duration keepLease() {
    if (isShared.getAsBoolean()) {
      lease.keep(status);
    }
    return LOOK_AGAIN;
  }

  private Duration showFailure(Exception e) {
    status = status.with(status.state(), FeedCopies.reason(e));
    return LOOK_AGAIN;
  }

  private Duration deliver() throws IOException {
    try {
      return Duration.ofNanos(Math.min(LOOK_AGAIN.toNanos(), step()));
    } catch (Error e) {
      // The copies may be inconsistent, so no later step may save their position.
      delivery.stop();
      leaseKeeper.stop();
      throw e;
    }
  }

  private long step() throws IOException {
    readOrders();
    String suspended = suspension.get();
    FeedStatus told = isShared.getAsBoolean() ? claim() : null;
    if (told != null) {
      copies.abandon();
      status = told;
    } else if (orders.paused() || suspended != null) {
      copies.leave();
      status = status.with(State.PAUSED, suspended);
    } else {
      long wait = copies.step(orders, this::order);
      status = copies.status(status, orders);
      return wait;
    }
    return LOOK_AGAIN.toNanos();
  }

  /// Returns null if this server runs the feed, and otherwise the status of the server that does.
  private @Nullable FeedStatus claim() {
    BooleanSupplier isAssigned = assignment;
    if (isAssigned == null) {
      return lease.claim(status);
    }
    boolean before = assigned;
    assigned = isAssigned.getAsBoolean();
    if (assigned && !before) {
      lease.preempt();
    }
    return assigned ? lease.claim(status) : lease.observe(status);
  }

  private Duration failed(Exception e) {
    copies.failed(e);
    return showFailure(e);
  }

  private synchronized void readOrders() {
    if (System.nanoTime() - ordersNanos >= 0) {
      orders = FeedCommands.in(notes);
      ordersNanos = System.nanoTime() + LOOK_AGAIN.toNanos();
    }
  }

  private synchronized void order(UnaryOperator<FeedCommands> change) {
    orders = FeedCommands.change(notes, change);
    delivery.wake();
  }

  /// Delivers on the calling thread until the sink durably has all changes and all commands are
  /// complete. Returns early if a step fails or the feed is held or paused. Use it only on a feed
  /// that was not started.
  public FeedStatus catchUp() {
    while (true) {
      long rebuildSteps = copies.rebuildSteps();
      long wait;
      try {
        wait = step();
      } catch (IOException | RuntimeException e) {
        wait = failed(e).toNanos();
      }
      FeedStatus now = status();
      // A rebuild can replace a live copy that fails.
      if ((now.failure() != null && copies.rebuildSteps() == rebuildSteps)
          || now.state() == State.HELD
          || now.state() == State.PAUSED
          || (now.state() == State.FOLLOWING && copies.isAtRest())) {
        try {
          copies.leave();
        } catch (IOException e) {
          status = status.with(status.state(), FeedCopies.reason(e));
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

  /// Returns the status, including commands just issued. Contacts neither the store nor the sink.
  public FeedStatus status() {
    FeedCommands given = orders;
    FeedStatus now = status;
    if (now.state() != State.FOLLOWING && now.state() != State.CHECKING) {
      return now;
    }
    if (given.rebuild() != 0) {
      return now.with(State.REBUILDING, now.failure());
    }
    return given.check() > now.answered() ? now.with(State.CHECKING, now.failure()) : now;
  }

  /// Pauses the feed after the current step. The pause persists across restarts.
  public void pause() {
    order(given -> given.withPaused(true));
  }

  /// Resumes a paused or held feed.
  ///
  /// @param yes whether a held feed may delete all rows in its sink
  public void resume(boolean yes) {
    boolean mayEmpty = yes && status.state() == State.HELD;
    order(given -> given.withPaused(false).withMayEmpty(mayEmpty));
  }

  /// Requests a comparison of all rows, which repairs those that differ.
  public void check() {
    order(given -> given.withCheck(clock.millis()));
  }

  /// Requests a new copy, which is built next to the live one and then replaces it.
  ///
  /// @throws ProblemException `feed_not_rebuildable`
  public void rebuild() {
    if (!(sink instanceof Sink.Rebuildable)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.FEED_NOT_REBUILDABLE,
                  "this sink cannot be rebuilt; repair it in place with: pinfold feed check NAME")
              .with("feed", plan.name()));
    }
    order(given -> given.rebuild() == 0 ? given.withRebuild(clock.millis()) : given);
  }

  /// Cancels the pending rebuild, if there is one. Its copy is deleted and the live copy stays. A
  /// switch that has already begun is completed.
  public void cancelRebuild() {
    order(FeedCommands::withRebuildCancelled);
  }

  /// Returns whether the last rebuild was cancelled.
  public boolean isRebuildCancelled() {
    return orders.cancelled();
  }

  /// A dead-lettered row.
  ///
  /// @param row the current row, or null if its deletion was rejected
  public record Refused(String key, String reason, @Nullable Row row) {}

  /// Returns up to 1,000 dead-lettered rows, which are read lazily.
  public Stream<Refused> refused() {
    return DeadLetters.stored(notes).entries().stream()
        .map(entry ->
            new Refused(entry.key(), entry.reason(), source.read(List.of(entry.key())).getFirst()));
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
    if (!started) {
      end();
      return;
    }
    Thread ending =
        Thread.ofPlatform()
            .name(delivery.name() + "-close")
            .daemon()
            .start(() -> {
              delivery.finish();
              leaseKeeper.finish();
              end();
            });
    try {
      boolean _ = ending.join(GRACE);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    // Each of them may be waiting for an unavailable store or sink.
    delivery.cancel();
    leaseKeeper.cancel();
    ending.interrupt();
    Threads.join(ending);
  }
}
