package dev.pinfold.pins.service;

import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.base.Threads;
import dev.pinfold.model.PlacementStatus;
import java.lang.System.Logger;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Runs the periodic background tasks: it expires requests, deletes old operations, reads the
/// heartbeats that other servers received, releases replaced roots, and reallocates pins when peers
/// join or leave.
///
/// It uses one thread. Any failure of a step is logged and the step is retried in the next round,
/// because these tasks must run for as long as the server does.
public final class Housekeeping implements AutoCloseable {

  private static final Logger LOG = System.getLogger(Housekeeping.class.getName());
  /// They are in memory together, with their metadata.
  private static final int EXPIRE_MAX = 100;

  private static final int FORGET_MAX = 1_000;

  /// Peers whose queues are counted in a round.
  private static final int COUNTED_MAX = 8;

  private static final Duration ROUND = Duration.ofSeconds(1);

  private final PinService service;
  private final Peers peers;
  private final Sweeps sweeps;
  private final List<BooleanSupplier> others;
  private final ServiceSettings settings;
  private final Clock clock;
  private final Thread thread;
  private Instant refreshed;

  /// The last peer whose queue was counted; empty to begin.
  private String counted = "";

  private final Seldom seldom = new Seldom();
  private final CountDownLatch closing = new CountDownLatch(1);

  /// Creates the background task without additional steps.
  public Housekeeping(
      PinService service, Peers peers, Sweeps sweeps, ServiceSettings settings, Clock clock) {
    this(service, peers, sweeps, settings, clock, new BooleanSupplier[0]);
  }

  /// @param others further work, which comes first, a step at a time; each says whether there is
  ///     more of it
  public Housekeeping(
      PinService service,
      Peers peers,
      Sweeps sweeps,
      ServiceSettings settings,
      Clock clock,
      BooleanSupplier... others) {
    this.service = service;
    this.peers = peers;
    this.refreshed = clock.instant();
    this.sweeps = sweeps;
    this.others = List.of(others);
    this.settings = settings;
    this.clock = clock;
    this.thread =
        Thread.ofPlatform().name("housekeeping").daemon().unstarted(Threads.restarting(this::run));
  }

  public void start() {
    thread.start();
  }

  private void run() {
    while (closing.getCount() > 0) {
      if (!round()) {
        pause();
      }
    }
  }

  /// Does some of the work that is due.
  ///
  /// @return whether there is more
  public boolean round() {
    boolean more = false;
    for (BooleanSupplier other : others) {
      more |= step(other);
    }
    more |= step(() -> service.expire(EXPIRE_MAX) == EXPIRE_MAX);
    step(
        () -> {
          Instant now = clock.instant();
          // Peers are persisted at every second heartbeat, so with this interval a live one is not
          // taken for down.
          if (!now.isBefore(refreshed.plus(settings.heartbeat().dividedBy(2)))) {
            refreshed = now;
            peers.refresh();
          }
          sweeps.findLost();
          return false;
        });
    step(
        () -> {
          countQueues();
          return false;
        });
    more |= step(service.retentions()::step);
    more |= step(sweeps::step);
    more |=
        step(
            () ->
                service.store().forget(clock.instant().minus(settings.operationsKept()), FORGET_MAX)
                    == FORGET_MAX);
    return more;
  }

  /// Counts the queues of the next peers, for allocations.
  private void countQueues() {
    List<Peer> some = peers.after(counted, COUNTED_MAX);
    for (Peer peer : some) {
      Map<PlacementStatus, Long> counts = service.store().placementCounts(peer.id());
      peers.queued(
          peer.id(),
          counts.getOrDefault(PlacementStatus.QUEUED, 0L)
              + counts.getOrDefault(PlacementStatus.PINNING, 0L));
    }
    counted = some.size() < COUNTED_MAX ? "" : some.getLast().id();
  }

  /// A failed step keeps neither the others nor later rounds from being done. For want of memory
  /// even the log may fail.
  private boolean step(BooleanSupplier step) {
    try {
      return step.getAsBoolean();
    } catch (RuntimeException | Error e) {
      try {
        String kind = e instanceof ProblemException known ? known.problem().code() : e.toString();
        seldom.say(
            kind,
            more ->
                LOG.log(Logger.Level.WARNING, "housekeeping failed and will be retried" + more, e));
      } catch (OutOfMemoryError _) {
        // The next round tells it, if it fails too.
      }
      return false;
    }
  }

  private void pause() {
    try {
      closing.await(ROUND.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      closing.countDown();
    }
  }

  @Override
  public void close() {
    closing.countDown();
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
