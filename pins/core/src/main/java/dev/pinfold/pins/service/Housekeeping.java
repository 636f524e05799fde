package dev.pinfold.pins.service;

import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.base.Threads;
import dev.pinfold.base.access.Actor;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.PinStore;
import java.lang.System.Logger;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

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

  /// No client waits for the deletion of old operations, so it skips this many idle polls.
  private static final int FORGET_INTERVALS = 20;

  /// Peers whose queues are counted in a round.
  private static final int COUNTED_MAX = 8;

  private static final Duration ROUND = Duration.ofSeconds(1);

  private final PinService service;
  private final PinStore store;
  private final Peers peers;
  private final Sweeps sweeps;
  private final BooleanSupplier reconcile;

  /// Each task runs one step, and returns whether it has more work.
  private final List<BooleanSupplier> tasks;

  private final ServiceSettings settings;
  private final Clock clock;
  private final Thread thread;
  private Instant refreshed;

  /// All operations before this time have been deleted.
  private Instant forgotten = Instant.EPOCH;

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
    PinService.Wiring wiring = service.wiring();
    this.store = wiring.store();
    this.peers = peers;
    this.refreshed = clock.instant();
    this.sweeps = sweeps;
    this.reconcile = sweeps::step;
    this.settings = settings;
    this.clock = clock;
    Stream<BooleanSupplier> own =
        Stream.of(
            service.confirmedClock()::step,
            this::expireRequests,
            this::findLostPeers,
            this::countQueues,
            wiring.retentions()::step,
            reconcile,
            this::deleteOldOperations);
    this.tasks = Stream.concat(Stream.of(others), own).toList();
    this.thread =
        Thread.ofPlatform().name("housekeeping").daemon().unstarted(Threads.restarting(this::run));
  }

  public void start() {
    thread.start();
  }

  private void run() {
    while (closing.getCount() > 0) {
      long start = System.nanoTime();
      List<BooleanSupplier> unfinished = advance(tasks);
      Duration round = roundLength();

      // Finished tasks wait for the next round. Polling them can cost far more than a step of a
      // sweep, because an index scan has to skip the entries that were recently deleted.
      while (closing.getCount() > 0 && System.nanoTime() - start < round.toNanos()) {
        Duration wait =
            unfinished.isEmpty() ? round.minusNanos(System.nanoTime() - start) : Duration.ZERO;
        // A finished transfer is replaced at once.
        if (!unfinished.contains(reconcile) && awaitReconciler(wait)) {
          unfinished.add(reconcile);
        }
        unfinished = advance(unfinished);
      }
    }
  }

  /// A remote store is polled less often, but often enough to see the heartbeats of live peers.
  private Duration roundLength() {
    Duration idle =
        Collections.min(List.of(store.idlePollInterval(), settings.heartbeat().dividedBy(3)));
    return idle.compareTo(ROUND) <= 0 || sweeps.reconciler().isBusy() ? ROUND : idle;
  }

  /// Does some of the work that is due.
  ///
  /// @return whether there is more
  public boolean round() {
    return !advance(tasks).isEmpty();
  }

  /// Runs one step of each task, and returns the tasks that have more work.
  private List<BooleanSupplier> advance(List<BooleanSupplier> due) {
    List<BooleanSupplier> unfinished = new ArrayList<>();
    for (BooleanSupplier task : due) {
      if (step(task)) {
        unfinished.add(task);
      }
    }
    return unfinished;
  }

  private boolean expireRequests() {
    return service.expire(EXPIRE_MAX) == EXPIRE_MAX;
  }

  private boolean findLostPeers() {
    Instant now = clock.instant();
    // Peers are persisted at every second heartbeat, so with this interval a live one is not taken
    // for down.
    if (now.isBefore(refreshed)
        || !now.isBefore(refreshed.plus(settings.heartbeat().dividedBy(2)))) {
      refreshed = now;
      peers.poll();
      sweeps.repeatDue();
    }
    sweeps.findLost();
    return false;
  }

  private boolean deleteOldOperations() {
    Instant now = service.confirmedClock().now();
    if (now == null) {
      return false;
    }
    Instant before = now.minus(settings.operationsKept());
    Duration interval = store.idlePollInterval().multipliedBy(FORGET_INTERVALS);
    if (Duration.between(forgotten, before).abs().compareTo(interval) < 0) {
      return false;
    }
    boolean more = store.forget(before, FORGET_MAX) == FORGET_MAX;
    forgotten = more ? forgotten : before;
    return more;
  }

  /// Counts the queues of the next peers, for allocations.
  private boolean countQueues() {
    List<Peer> some = peers.after(counted, COUNTED_MAX);
    for (Peer peer : some) {
      peers.space(peer.id()).refresh(store, peer.id());
      Map<PlacementStatus, Long> counts = store.placementCounts(peer.id());
      peers.queued(
          peer.id(),
          counts.getOrDefault(PlacementStatus.QUEUED, 0L)
              + counts.getOrDefault(PlacementStatus.PINNING, 0L));
    }
    counted = some.size() < COUNTED_MAX ? "" : some.getLast().id();
    return false;
  }

  /// A failed step keeps neither the others nor later rounds from being done. For want of memory
  /// even the log may fail.
  private boolean step(BooleanSupplier step) {
    try {
      return Actor.SERVER.call(step::getAsBoolean);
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

  private boolean awaitReconciler(Duration timeout) {
    try {
      return sweeps.reconciler().await(timeout) && closing.getCount() > 0;
    } catch (InterruptedException _) {
      closing.countDown();
      return false;
    }
  }

  @Override
  public void close() {
    closing.countDown();
    sweeps.reconciler().wake();
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
