package dev.pinfold.agent.verify;

import dev.pinfold.agent.protocol.Coordinator;
import dev.pinfold.agent.protocol.Drift;
import dev.pinfold.agent.protocol.Placement;
import dev.pinfold.agent.protocol.ScrubState;
import dev.pinfold.agent.session.AgentOptions;
import dev.pinfold.agent.session.DaemonMonitor;
import dev.pinfold.base.LogText;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.content.blocks.BlockChecker;
import dev.pinfold.content.blocks.BlockChecker.Damage;
import dev.pinfold.content.blocks.BlockReplacer;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.kubo.KuboBlocks;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.model.Cid;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Checks the blocks of all pinned replicas at a limited rate.
///
/// A damaged replica is reported as missing, so the server queues it again, and the `Worker`
/// repairs it with the usual retries. It stays pinned at the daemon meanwhile, which protects its
/// intact blocks from garbage collection. The agent therefore remembers the damaged CIDs, also
/// across restarts, and does not take their pins as proof of content.
///
/// Three threads run [#runSync], [#runPasses] and [#runSearches], because one large pin can occupy
/// either of the last two for hours.
///
/// Thread-safe.
public final class Scrubber {

  private static final Logger LOG = System.getLogger(Scrubber.class.getName());

  /// The interval between checkpoints.
  private static final Duration SYNC = Duration.ofSeconds(30);

  /// The first pass waits for this long, because a new peer is busy fetching. It is also the
  /// interval at which new replicas without a hash are read.
  private static final Duration FIRST_PASS = Duration.ofHours(1);

  /// A smaller block counts as this size toward the rate, because it costs a disk seek too.
  private static final int BLOCK_BYTES_MIN = 64 << 10;

  /// The stored state is read, and damaged blocks are read again, every 30 seconds by default.
  private static final int PROBES_PER_POLL = 15;

  private interface Step {
    void run() throws InterruptedException;
  }

  private final AgentOptions options;
  private final KuboClient daemon;
  private final Coordinator coordinator;
  private final DaemonMonitor watch;
  private final KuboBlocks blocks;
  private final DamageLedger ledger;
  private final Runnable onMissingRoot;
  private final Clock clock;

  private final Duration poll;
  private final AtomicLong pins = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();
  private final CountDownLatch loaded = new CountDownLatch(1);
  private final Seldom throttle = new Seldom();

  /// The damaged replicas that may have become intact. Used only by [#runPasses].
  private final Set<String> doubtful = new LinkedHashSet<>();

  /// The server's last response. Written under the lock, which orders the reports.
  private volatile @Nullable ScrubState stored;

  /// Whether some replicas may never have been hashed.
  private final AtomicBoolean unhashed = new AtomicBoolean(true);

  /// The agent's start, or the end of the last [#hashUnhashed]. Used only by [#runPasses].
  private Instant lastScan;

  /// Used only by [#runPasses].
  private long nextReadNanos = System.nanoTime();

  /// @param onMissingRoot runs for the first replica of a pass that has lost its root block
  public Scrubber(
      AgentOptions options,
      KuboClient daemon,
      Coordinator coordinator,
      DaemonMonitor watch,
      DamageLedger ledger,
      Runnable onMissingRoot,
      Clock clock) {
    this.options = options;
    this.daemon = daemon;
    this.coordinator = coordinator;
    this.watch = watch;
    this.blocks = daemon.blocks();
    this.ledger = ledger;
    this.poll = options.times().probe().multipliedBy(PROBES_PER_POLL);
    this.onMissingRoot = onMissingRoot;
    this.clock = clock;
    this.lastScan = clock.instant();
  }

  /// Waits until the damage that earlier sessions found is known.
  public void awaitLoaded() throws InterruptedException {
    if (!loaded.await(SYNC.toNanos(), TimeUnit.NANOSECONDS)) {
      LOG.log(
          Level.WARNING, "the server has not returned the scrub's state; continuing without it");
    }
  }

  public boolean isDamaged(String cid) {
    return ledger.has(cid);
  }

  /// Returns whether a replica is damaged, or may contain a block that is.
  boolean suspects(String cid) {
    return ledger.has(cid) || ledger.suspectsAnyBlock();
  }

  /// Returns whether replicas that count as intact may contain a block that is known to be damaged.
  boolean isSearching() {
    return ledger.needsSearch();
  }

  /// Starts another search for the replicas that contain a block that is known to be damaged.
  void searchAgain() {
    ledger.searchAgain();
  }

  /// Forgets the damage of a replica that is no longer wanted.
  void forget(String cid) {
    ledger.forget(cid);
  }

  /// Hashes the local blocks of a replica, without a rate limit. Damage is remembered, and the
  /// caller reports it to the server.
  ///
  /// @param recursive whether to read all blocks, or only the root
  /// @return whether the blocks that were read are intact
  public boolean inspect(String cid, boolean recursive) throws InterruptedException {
    List<Damage> found = new BlockChecker(blocks, cid, recursive, _ -> true, _ -> {}).next();
    record(cid, found);
    if (found.isEmpty() && recursive) {
      ledger.markIntact(cid);
    }
    return found.isEmpty();
  }

  /// Remembers the damage of a replica, and stores it at the server before it returns, so that a
  /// crash of the agent does not lose it. If the server is unavailable, [#runSync] stores it later.
  public void record(String cid, List<Damage> found) {
    if (ledger.add(cid, found)) {
      trySync(cid);
    }
  }

  /// Like [#record], for a block that was read outside a replica. A search finds its replicas.
  public void recordBlock(Damage damage) {
    ledger.add(damage);
    trySync(damage.block().toString());
  }

  private void trySync(String cid) {
    try {
      sync();
    } catch (ProblemException e) {
      LOG.log(Level.DEBUG, "cannot store the damage yet: cid=" + cid, e);
    }
  }

  /// Reports replicas as missing or damaged. The known damage is stored first: a restarted agent
  /// needs it for their repair, and to find the other replicas that share their blocks.
  List<Drift.Answer> reportLost(List<String> cids) {
    sync();
    return coordinator.drift(
        options.peer(), cids.stream().map(cid -> Drift.lost(cid, ledger.has(cid))).toList());
  }

  /// Exchanges the known damage with the server, and offers the blocks that other peers need.
  public void runSync() throws InterruptedException {
    Deadline due = Deadline.in(poll);
    repeat(() -> {
      ScrubState last = stored;
      boolean polling = due.passed() || loaded.getCount() > 0;
      if (polling || (last != null && isOutdated(last))) {
        List<String> wanted = sync();
        if (polling) {
          due.extend();
          for (String block : wanted) {
            offer(Cid.parse(block));
          }
        }
      }
    });
  }

  /// Offers a block to the peers that need it. The local copy may be damaged too.
  private void offer(Cid block) throws InterruptedException {
    Damage damage = BlockChecker.check(blocks, block);
    if (damage == null) {
      new BlockReplacer(blocks).offer(block);
    } else if (damage.kind() != Damage.Kind.MISSING) {
      ledger.add(damage);
      sync();
    }
  }

  /// Notes that a replica was reported as pinned without a hash of its blocks.
  public void expectUnhashed() {
    unhashed.set(true);
  }

  /// Runs a pass whenever one is due or requested. Between passes, it hashes the replicas that have
  /// never been hashed.
  ///
  /// @param busy whether the agent is working on a CID. A pending report of its size must not
  ///   count, or the hash of an adopted pin would be discarded
  /// @param onRecovered receives each recursive pin whose damage has ended without work on it
  public void runPasses(Predicate<String> busy, Consumer<String> onRecovered)
      throws InterruptedException {
    repeat(() -> {
      recheckDoubtful(busy, onRecovered);
      ScrubState last = stored;
      HashReport report =
          new HashReport(
              options.peer(),
              coordinator,
              cid -> daemon.provides(cid, true) && !busy.test(cid) && !ledger.has(cid));
      if (last != null && (last.running() || last.requested() || isDue(last.verified()))) {
        pass(last.running() ? last.cursor() : null, report);
      } else if (last != null && unhashed.get() && isDue(null)) {
        hashUnhashed(report);
      }
    });
  }

  /// Forgets the damage of replicas that an earlier session or another pin has repaired.
  /// Verifications skip damaged replicas, a pass reads only those with a pinned placement, and a
  /// peer outside the pin's storage class gets no work.
  private void recheckDoubtful(Predicate<String> busy, Consumer<String> onRecovered)
      throws InterruptedException {
    doubtful.addAll(ledger.takeDoubtful());
    doubtful.removeIf(cid -> !ledger.has(cid));
    for (String cid : doubtful.stream().filter(busy.negate()).toList()) {
      watch.awaitUp();
      // A collection that has read a corrupt node still removes the blocks below it.
      daemon.awaitCollection();
      List<Damage> found = new BlockChecker(blocks, cid, true, _ -> true, this::limitRate).next();
      if (found.isEmpty()) {
        boolean pinned = daemon.holds(cid, true);
        ledger.markIntact(cid);
        if (pinned) {
          onRecovered.accept(cid);
        }
      } else if (ledger.has(cid) && daemon.holds(cid, true)) {
        ledger.add(cid, found);
      }
      doubtful.remove(cid);
    }
  }

  /// Finds the other replicas that contain a damaged block, and forgets blocks that have recovered.
  public void runSearches() throws InterruptedException {
    Deadline due = Deadline.in(poll);
    repeat(() -> {
      watch.awaitUp();
      if (due.passed() || ledger.needsSearch()) {
        due.extend();
        ledger.blocks().forEach(this::recheck);
      }
      long findings = ledger.findings();
      if (ledger.needsSearch()) {
        search();
      }
      ledger.searched(findings);
    });
  }

  /// Runs a step at every probe interval until the thread is interrupted.
  private void repeat(Step step) throws InterruptedException {
    while (true) {
      Duration pause = options.times().probe();
      try {
        step.run();
      } catch (ProblemException e) {
        // The heartbeats and the daemon's monitor log outages.
        LOG.log(Level.DEBUG, "the scrub was interrupted and will resume", e);
        pause = loaded.getCount() > 0 ? pause : poll;
      }
      Thread.sleep(pause);
    }
  }

  /// Returns the blocks that other peers need.
  private synchronized List<String> sync() {
    ScrubState now = coordinator.scrub(options.peer(), null);
    if (now == null) {
      loaded.countDown();
      return List.of();
    }
    if (stored == null) {
      ledger.load(now);

      pins.set(now.pins());
      bytes.set(now.bytes());
    }
    stored = now;
    loaded.countDown();
    if (isOutdated(now)) {
      save(now.running(), now.cursor());
    }
    return now.wanted();
  }

  private boolean isOutdated(ScrubState state) {
    return state.repaired() != ledger.repaired()
        || !state.damaged().equals(ledger.storedReplicas())
        || !state.corrupt().equals(ledger.storedBlocks());
  }

  private void recheck(Cid block) {
    Damage damage = BlockChecker.check(blocks, block);
    if (damage == null) {
      ledger.forgetBlock(block);
    } else if (damage.kind() == Damage.Kind.MISSING) {
      ledger.markMissing(block);
    }
  }

  /// Has no rate limit, because the affected replicas count as intact until they are found. It ends
  /// as soon as the blocks are repaired.
  private void search() throws InterruptedException {
    String after = null;
    do {
      Placement.Page page = coordinator.placements(options.peer(), after, options.limits().page());
      for (Placement placement : page.placements()) {
        if (!ledger.suspectsAnyBlock()) {
          return;
        }
        if (placement.status() == Placement.Status.PINNED) {
          check(placement, ledger::suspects, _ -> {});
        }
      }
      after = page.next();
    } while (after != null);
  }

  private boolean isDue(@Nullable Instant verified) {
    Duration interval = options.scrub().interval();
    Instant due =
        verified == null
            ? lastScan.plus(Collections.min(List.of(interval, FIRST_PASS)))
            : verified.plus(interval);
    return !interval.isZero() && !clock.instant().isBefore(due);
  }

  private void hashUnhashed(HashReport report) throws InterruptedException {
    watch.awaitUp();
    unhashed.set(false);
    try {
      String after = null;
      do {
        Placement.Page page =
            coordinator.placements(options.peer(), after, options.limits().page());
        for (Placement placement : page.placements()) {
          if (placement.unhashed()) {
            hash(placement, this::limitRate, report);
          }
        }
        report.send();
        after = page.next();
      } while (after != null);
    } catch (ProblemException e) {
      expectUnhashed();
      throw e;
    }
    lastScan = clock.instant();
  }

  /// Hashes a pinned replica, and returns its first damage or null.
  private @Nullable Damage hash(
      Placement placement, BlockChecker.Progress progress, HashReport report)
      throws InterruptedException {
    Damage damage =
        check(
            placement,
            _ -> true,
            read -> {
              report.sendIfDue();
              progress.read(read);
            });
    if (damage == null) {
      ledger.markIntact(placement.cid());
      if (placement.unhashed()) {
        report.add(placement.cid());
      }
    }
    return damage;
  }

  private void pass(@Nullable String from, HashReport report) throws InterruptedException {
    watch.awaitUp();
    save(true, from);
    Deadline checkpoint = Deadline.in(SYNC);
    String after = from;
    boolean rootLost = false;
    do {
      Placement.Page page = coordinator.placements(options.peer(), after, options.limits().page());
      for (Placement placement : page.placements()) {
        if (placement.status() == Placement.Status.PINNED) {
          boolean known = ledger.has(placement.cid());
          Damage damage = hash(placement, this::pace, report);
          if (damage != null && !rootLost && !known && isLostRoot(placement, damage)) {
            rootLost = true;
            onMissingRoot.run();
          }
          pins.incrementAndGet();
        }
        if (checkpoint.passed()) {
          save(true, placement.cid());
          checkpoint.extend();
        }
      }
      report.send();
      after = page.next();
    } while (after != null);
    save(false, null);
  }

  private boolean isLostRoot(Placement placement, Damage damage) {
    return damage.kind() == Damage.Kind.MISSING
        && damage.block().toString().equals(placement.cid())
        && daemon.provides(placement.cid(), placement.recursive());
  }

  /// Reports a damaged replica and returns its first damage. Returns null if there is none.
  private @Nullable Damage check(
      Placement placement, Predicate<Cid> leaves, BlockChecker.Progress progress)
      throws InterruptedException {
    String cid = placement.cid();
    List<Damage> found =
        new BlockChecker(blocks, cid, placement.recursive(), leaves, progress).next();
    if (found.isEmpty()) {
      return null;
    }
    ledger.add(cid, found);
    Drift.Answer answer = reportLost(List.of(cid)).getFirst();
    if (answer.action() == Drift.Action.IGNORED && !daemon.provides(cid, placement.recursive())) {
      // The pin was removed, and perhaps collected, since the page was read.
      ledger.forget(cid);
      found.stream()
          .filter(damage -> damage.kind() == Damage.Kind.MISSING)
          .forEach(damage -> ledger.forgetBlock(damage.block()));
    } else {
      String line =
          "found a damaged replica: cid=" + cid + ": " + LogText.line(found.getFirst().toString());
      throttle.say("damage", more -> LOG.log(Level.WARNING, line + more));
    }
    return found.getFirst();
  }

  private void pace(long read) throws InterruptedException {
    bytes.addAndGet(read);
    limitRate(read);
  }

  private void limitRate(long read) throws InterruptedException {
    long now = System.nanoTime();
    long cost = Math.max(read, BLOCK_BYTES_MIN) * 1_000_000_000L / options.scrub().bytesPerSecond();
    nextReadNanos = Math.max(nextReadNanos + cost - now, 0) + now;
    TimeUnit.NANOSECONDS.sleep(nextReadNanos - now);
  }

  private synchronized void save(boolean running, @Nullable String cursor) {
    ScrubState report =
        new ScrubState(
            false,
            null,
            running,
            cursor,
            pins.get(),
            bytes.get(),
            ledger.repaired(),
            ledger.storedReplicas(),
            ledger.storedBlocks(),
            List.of());
    stored = coordinator.scrub(options.peer(), report);
  }
}
