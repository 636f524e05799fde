package dev.pinfold.agent;

import dev.pinfold.agent.http.Deadline;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Checks the blocks of all pinned replicas at a limited rate.
///
/// A damaged replica is reported as missing, so the server queues it again, and the [Worker]
/// repairs it with the usual retries. It stays pinned at the daemon meanwhile, which protects its
/// intact blocks from garbage collection. The agent therefore remembers the damaged CIDs, also
/// across restarts, and does not take their pins as proof of content.
///
/// Thread-safe.
final class Scrubber {

  private static final Logger LOG = System.getLogger(Scrubber.class.getName());

  /// The interval between checkpoints, and between checks for an operator's request.
  private static final Duration SYNC = Duration.ofSeconds(30);

  /// The first pass waits for this long, because a new peer is busy fetching.
  private static final Duration FIRST_PASS = Duration.ofHours(1);

  /// A smaller block counts as this size toward the rate, because it costs a disk seek too.
  private static final int BLOCK_BYTES_MIN = 64 << 10;

  /// The limits of the protocol on the list of damaged CIDs.
  private static final int STORED_MAX = 1_000;

  private static final int STORED_CHARS_MAX = 200;

  private final AgentOptions options;
  private final Coordinator coordinator;
  private final DaemonMonitor watch;
  private final BlockChecker blocks;
  private final Clock clock;
  private final Instant started;
  private final Set<String> damaged = ConcurrentHashMap.newKeySet();
  private final AtomicLong repaired = new AtomicLong();
  private final CountDownLatch loaded = new CountDownLatch(1);
  private final Seldom throttle = new Seldom();

  // Only the scrubbing thread uses these.
  private boolean resumed;
  private long pins;
  private long bytes;
  private long nextReadNanos = System.nanoTime();

  Scrubber(
      AgentOptions options,
      KuboClient daemon,
      Coordinator coordinator,
      DaemonMonitor watch,
      Clock clock) {
    this.options = options;
    this.coordinator = coordinator;
    this.watch = watch;
    this.blocks = new BlockChecker(daemon);
    this.clock = clock;
    this.started = clock.instant();
  }

  /// Waits until the damage that earlier sessions found is known.
  void awaitLoaded() throws InterruptedException {
    if (!loaded.await(SYNC.toNanos(), TimeUnit.NANOSECONDS)) {
      LOG.log(
          Level.WARNING, "the server has not returned the scrub's state; continuing without it");
    }
  }

  boolean isDamaged(String cid) {
    return damaged.contains(cid);
  }

  /// Hashes the local blocks of a replica, without a rate limit. Damage is remembered, and the
  /// caller reports it to the server.
  ///
  /// @param recursive whether to read all blocks, or only the root
  /// @return whether the blocks that were read are intact
  boolean inspect(String cid, boolean recursive) throws InterruptedException {
    if (blocks.check(cid, recursive, _ -> {}) != null) {
      damaged.add(cid);
      return false;
    }
    if (recursive) {
      damaged.remove(cid);
    }
    return true;
  }

  /// Forgets the damage of a replica that is no longer wanted.
  void forget(String cid) {
    damaged.remove(cid);
  }

  /// Repairs the replica of a run if it is damaged, without a rate limit.
  ///
  /// @throws ProblemException `replica_damaged`
  void repairIfDamaged(Run run) {
    if (!isDamaged(run.item.cid())) {
      return;
    }
    AtomicLong count = new AtomicLong();
    try {
      blocks.repair(
          run.item.cid(), run.item.recursive(), _ -> run.progress(count.incrementAndGet()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CANCELLED, "daemon_call_cancelled", "The IPFS call was cancelled."),
          e);
    }
    if (damaged.remove(run.item.cid())) {
      repaired.incrementAndGet();
      LOG.log(Level.INFO, "repaired a damaged replica: cid=" + run.item.cid());
    }
  }

  /// Runs passes until the thread is interrupted.
  void run() throws InterruptedException {
    Duration interval = options.scrub().interval();
    Duration idle = interval.isZero() ? SYNC : Collections.min(List.of(interval, SYNC));
    while (true) {
      try {
        step();
      } catch (ProblemException e) {
        // The heartbeats and the daemon's monitor log outages.
        LOG.log(Level.DEBUG, "the scrub was interrupted and will resume", e);
      }
      Thread.sleep(loaded.getCount() > 0 ? options.times().probe() : idle);
    }
  }

  private void step() throws InterruptedException {
    ScrubState stored = coordinator.scrub(options.peer(), null);
    if (stored != null && !resumed) {
      resumed = true;
      damaged.addAll(stored.damaged());
      repaired.set(stored.repaired());
      pins = stored.pins();
      bytes = stored.bytes();
    }
    loaded.countDown();
    if (stored == null) {
      return;
    }
    if (stored.running() || stored.requested() || isDue(stored.verified())) {
      pass(stored.running() ? stored.cursor() : null);
    } else if (stored.repaired() != repaired.get()
        || !Set.copyOf(stored.damaged()).equals(Set.copyOf(storedDamage()))) {
      save(false, null);
    }
  }

  private boolean isDue(@Nullable Instant verified) {
    Duration interval = options.scrub().interval();
    Instant due =
        verified == null
            ? started.plus(Collections.min(List.of(interval, FIRST_PASS)))
            : verified.plus(interval);
    return !interval.isZero() && !clock.instant().isBefore(due);
  }

  private void pass(@Nullable String from) throws InterruptedException {
    watch.awaitUp();
    save(true, from);
    Deadline checkpoint = Deadline.in(SYNC);
    String after = from;
    String checked = from;
    do {
      Placement.Page page = coordinator.placements(options.peer(), after, options.limits().page());
      for (Placement placement : page.placements()) {
        if (placement.status() == Placement.Status.PINNED) {
          check(placement, checked);
        }
        checked = placement.cid();
        if (checkpoint.passed()) {
          save(true, checked);
          checkpoint.extend();
        }
      }
      after = page.next();
    } while (after != null);
    save(false, null);
  }

  /// @param previous the cursor at which a restarted pass finds this placement again
  private void check(Placement placement, @Nullable String previous) throws InterruptedException {
    String cid = placement.cid();
    BlockChecker.Damage damage = blocks.check(cid, placement.recursive(), this::pace);
    pins++;
    if (damage == null) {
      damaged.remove(cid);
      return;
    }
    // The damage must be stored before the server hands the pin out again.
    damaged.add(cid);
    save(true, previous);
    Drift.Answer answer =
        coordinator.drift(options.peer(), List.of(new Drift(cid, false))).getFirst();
    if (answer.action() == Drift.Action.IGNORED) {
      // The pin was removed, and perhaps collected, since the page was read.
      damaged.remove(cid);
    } else {
      String line = "found a damaged replica: cid=" + cid + ": " + LogText.line(damage.toString());
      throttle.say("damage", more -> LOG.log(Level.WARNING, line + more));
    }
  }

  private void pace(long read) throws InterruptedException {
    bytes += read;
    long now = System.nanoTime();
    long cost = Math.max(read, BLOCK_BYTES_MIN) * 1_000_000_000L / options.scrub().bytesPerSecond();
    nextReadNanos = Math.max(nextReadNanos + cost - now, 0) + now;
    TimeUnit.NANOSECONDS.sleep(nextReadNanos - now);
  }

  private List<String> storedDamage() {
    return damaged.stream()
        .filter(cid -> cid.length() <= STORED_CHARS_MAX)
        .limit(STORED_MAX)
        .toList();
  }

  private void save(boolean running, @Nullable String cursor) {
    coordinator.scrub(
        options.peer(),
        new ScrubState(false, null, running, cursor, pins, bytes, repaired.get(), storedDamage()));
  }
}
