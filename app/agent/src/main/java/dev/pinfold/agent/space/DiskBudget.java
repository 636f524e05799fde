package dev.pinfold.agent.space;

import dev.pinfold.agent.pool.ZfsDataset;
import dev.pinfold.agent.protocol.Heartbeat;
import dev.pinfold.agent.session.AgentOptions;
import dev.pinfold.agent.session.DaemonMonitor;
import dev.pinfold.agent.session.Signal;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.blocks.AbsentBytes;
import dev.pinfold.content.blocks.BlockChecker.Damage;
import dev.pinfold.content.blocks.SizeHint;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.model.Cid;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Admits a fetch only if it fits beside the running ones, and stops those that reach the reserve.
///
/// Each fetch claims the bytes that it expects. That number can be false, so after a few seconds a
/// claim counts only in proportion to the fetch's progress, and never in the reported free space.
///
/// Thread-safe.
public final class DiskBudget {
  /// The start of the errors for lack of space. It is part of the agent protocol.
  public static final String NO_SPACE = "not enough disk space: ";

  private static final Logger LOG = System.getLogger(DiskBudget.class.getName());

  /// What a fetch is assumed to transfer between two reports of its progress.
  private static final long UNREPORTED_BYTES = 32 << 20;

  /// How long a claim counts in full.
  private static final Duration TRUSTED = Duration.ofSeconds(3);

  /// A later claim counts up to this multiple of the fetched bytes.
  private static final int PROOF_FACTOR = 16;

  private static final Duration STALLED = Duration.ofSeconds(20);
  private static final Duration WAIT_MAX = Duration.ofSeconds(30);
  private static final Duration POLL = Duration.ofSeconds(1);

  /// Fetches do not wait for a measurement that takes longer, as it can with other datastores.
  private static final Duration SLOW = Duration.ofSeconds(5);

  private static final Duration OVERRUN_KEPT = Duration.ofDays(1);
  private static final int OVERRUNS_MAX = 10_000;
  private static final int REST_FACTOR = 10;
  private static final int PROBES_WHEN_IDLE = 5;

  /// A running fetch.
  public interface Fetch {
    /// Records that the fetch has not stalled.
    void touch();

    /// Interrupts the fetch.
    void outOfSpace();
  }

  private record Overrun(long neededBytes, Deadline expiry) {}

  private final KuboClient daemon;
  private final DiskMeter meter;
  private final DaemonMonitor watch;
  private final Duration probe;
  private final Signal wake = new Signal();

  /// The oldest first.
  private final List<Claim> claims = new ArrayList<>();

  /// The DAGs that ran out of space without having declared their size. Without this record, each
  /// garbage collection would let them fill the disk again.
  private final LinkedHashMap<Cid, Overrun> overruns = new LinkedHashMap<>();

  /// The sizes of the DAGs that the agent has reported as fitting.
  private final LinkedHashMap<Cid, Long> sizes = new LinkedHashMap<>();

  /// Passes when no fetch has ended for [#WAIT_MAX].
  private Deadline recentlyEnded = Deadline.in(Duration.ZERO);

  private DiskMeter.@Nullable Reading reading;
  private Deadline fresh = Deadline.in(Duration.ZERO);

  /// An estimate of the bytes that were written since the reading began.
  private long unmeasured;

  private long measurementsBegun;
  private long measurementsEnded;
  private boolean slow;
  private boolean writeFailed;
  private boolean restarted;

  public DiskBudget(
      AgentOptions options, KuboClient daemon, DaemonMonitor watch, @Nullable ZfsDataset dataset) {
    this.daemon = daemon;
    this.meter = new DiskMeter(daemon, options.disk(), dataset);
    this.watch = watch;
    this.probe = options.times().probe();
  }

  /// The space that one fetch expects to use.
  public final class Claim implements AutoCloseable {
    private final Fetch fetch;
    private final long expected;
    private final long freeAtStart = reading == null ? Long.MAX_VALUE / 2 : reading.free();
    private final Deadline trusted = Deadline.in(TRUSTED);
    private final Deadline stalled = Deadline.in(STALLED);
    private final boolean declared;
    private long fetched;
    private long step;
    private @Nullable Cid root;

    private Claim(Fetch fetch, long expected, boolean declared) {
      this.fetch = fetch;
      this.expected = expected;
      this.declared = declared;
    }

    /// Records the bytes of the DAG that the daemon has so far, including older blocks.
    public void progress(long bytes) {
      synchronized (DiskBudget.this) {
        if (bytes > fetched) {
          step = bytes - fetched;
          fetched = bytes;
          unmeasured += step;
          stalled.extend();
          wake.raise();
        }
      }
    }

    /// Records that the fetch has run out of space, so that its next attempt waits for more.
    public void ranOut() {
      synchronized (DiskBudget.this) {
        if (root != null && !isBounded()) {
          long bytes = Math.min(fetched + step, freeAtStart);
          overruns.putLast(root, new Overrun(bytes + bytes / 10, Deadline.in(OVERRUN_KEPT)));
          if (overruns.size() > OVERRUNS_MAX) {
            overruns.pollFirstEntry();
          }
        }
      }
    }

    private boolean isBounded() {
      return declared && fetched <= expected + SizeHint.BLOCK_BYTES_MAX;
    }

    private long remaining() {
      return Math.max(0, expected - fetched);
    }

    private long proven() {
      return !declared || stalled.passed() ? 0 : Math.min(remaining(), PROOF_FACTOR * fetched);
    }

    private long claimed() {
      return trusted.passed() ? proven() : remaining();
    }

    /// Returns whether the fetch is in the reserve, or would be before its next report.
    private boolean reachesReserve(long free) {
      if (freeAtStart <= 0) {
        // It was admitted because its blocks seemed to be local.
        return free < freeAtStart - DiskMeter.BYTES_PER_INODE;
      }
      // The daemon's progress includes the blocks that it already had.
      boolean asExpected = declared && freeAtStart - free <= expected;
      return free < (isBounded() || asExpected ? 0 : Math.clamp(freeAtStart - free, 0, step));
    }

    @Override
    public void close() {
      synchronized (DiskBudget.this) {
        claims.remove(this);
        recentlyEnded = Deadline.in(WAIT_MAX);
        unmeasured += Math.clamp(remaining(), DiskMeter.BYTES_PER_INODE, UNREPORTED_BYTES);
        if (estimate() <= 0) {
          wake.raise();
        }
        DiskBudget.this.notifyAll();
      }
    }
  }

  /// Admits the fetch of one block.
  ///
  /// @throws ProblemException `disk_full`, `interrupted`
  public Claim claimBlock(Fetch fetch) {
    return admit(fetch, SizeHint.BLOCK_BYTES_MAX, false);
  }

  /// Admits a write of a known size.
  ///
  /// @throws ProblemException `disk_full`, `interrupted`
  public Claim claimBytes(Fetch fetch, long bytes) {
    return admit(fetch, bytes, true);
  }

  /// Admits a write of blocks that the daemon may already have. They are looked up only if the
  /// whole
  /// write does not fit at once.
  ///
  /// @param absent maps the free space to the size of the absent blocks, or to any size above it
  /// @throws ProblemException `disk_full`, `interrupted`, or a failure of `absent`
  public Claim claimAbsent(Fetch fetch, long bytes, LongUnaryOperator absent) {
    synchronized (this) {
      if (current() == null || bytes <= estimate() - sum(Claim::claimed)) {
        return admit(fetch, bytes, true);
      }
    }
    remeasure();
    return admitShrinking(fetch, absent.applyAsLong(freeBytes()), absent);
  }

  /// Admits a fetch whose blocks the running fetches may store while it waits for them.
  private Claim admitShrinking(Fetch fetch, long first, LongUnaryOperator again) {
    for (long needed = first; ; ) {
      try {
        return admit(fetch, needed, true);
      } catch (ProblemException e) {
        if (!DaemonProblem.is(e, ErrorCodes.DISK_FULL) || !awaitOthers(fetch)) {
          throw e;
        }
        long next = again.applyAsLong(freeBytes());
        if (next < 0 || next >= needed) {
          throw e;
        }
        needed = next;
      }
    }
  }

  /// Waits a while for the running fetches that make progress. Returns false if no fetch has ended
  /// recently, so that the daemon has no further blocks.
  private synchronized boolean awaitOthers(Fetch fetch) {
    Deadline waiting = Deadline.in(WAIT_MAX);
    while (sum(Claim::claimed) > 0 && !waiting.passed()) {
      await(POLL.toNanos());
      fetch.touch();
    }
    return !recentlyEnded.passed();
  }

  /// Returns the free space outside the reserve, or a very large number if it is unknown.
  public synchronized long freeBytes() {
    DiskMeter.Reading now = current();
    return now == null ? Long.MAX_VALUE / 2 : now.free();
  }

  /// Records that a DAG of this size fits because of the blocks that the daemon already has.
  public synchronized void expect(Cid root, long bytes) {
    sizes.putLast(root, bytes);
    if (sizes.size() > OVERRUNS_MAX) {
      sizes.pollFirstEntry();
    }
  }

  /// Returns the bytes that a DAG needs, or [SizeHint#UNKNOWN].
  private long neededBytes(
      Fetch fetch, Cid root, long free, long limit, Consumer<Damage> onCorrupt) {
    long hint = SizeHint.of(daemon.blocks(), root, free, limit, fetch::touch, onCorrupt);
    Long size;
    synchronized (this) {
      size = sizes.get(root);
    }
    return size == null || free <= 0 || (hint != SizeHint.UNKNOWN && hint <= free)
        ? hint
        : new AbsentBytes(daemon.blocks(), size, fetch::touch, onCorrupt).of(root, free, free / 8);
  }

  /// Admits the fetch of a DAG.
  ///
  /// @param onCorrupt receives the corrupt blocks that the estimate of its size reads
  /// @throws ProblemException `disk_full`, `interrupted`, or a failure of the daemon
  public Claim claimDag(Fetch fetch, Cid root, Consumer<Damage> onCorrupt) {
    DiskMeter.Reading now = current();
    long hint =
        now == null
            ? SizeHint.UNKNOWN
            : neededBytes(fetch, root, now.free(), now.limit(), onCorrupt);
    if (now != null && now.free() <= 0 && hint == SizeHint.UNKNOWN) {
      // A full peer fetches no root for the hint. If it has space again, the hint is read again.
      remeasure();
      claimBlock(fetch).close();
      return claimDag(fetch, root, onCorrupt);
    }
    if (now != null && now.free() <= 0 && hint == 0 && !isStored(root)) {
      throw noSpace("the peer is full");
    }
    if (now != null && now.free() > 0 && hint > now.limit()) {
      throw noSpace(
          "the content is too large: it declares %d bytes, and the peer can store %d"
              .formatted(hint, now.limit()));
    }
    synchronized (this) {
      // Reading the hint fetches the root block again if a garbage collection has removed it.
      unmeasured += SizeHint.BLOCK_BYTES_MAX;
      Overrun overrun = overruns.get(root);
      if (now != null
          && overrun != null
          && !overrun.expiry().passed()
          && overrun.neededBytes() > now.free()) {
        throw noSpace("an earlier attempt needed more than is free");
      }
    }
    Claim claim =
        now == null || hint == SizeHint.UNKNOWN
            ? admit(fetch, UNREPORTED_BYTES, false)
            : admitShrinking(
                fetch,
                hint,
                free -> free <= 0 ? hint : neededBytes(fetch, root, free, now.limit(), onCorrupt));
    synchronized (this) {
      claim.root = root;
    }
    return claim;
  }

  /// Reads a whole DAG, of which the hint has only sampled some blocks.
  private boolean isStored(Cid root) {
    try {
      daemon.pinSize(root.toString(), true);
      return true;
    } catch (ProblemException e) {
      if (DaemonProblem.lacksBlock(e)) {
        return false;
      }
      throw e;
    }
  }

  private synchronized DiskMeter.@Nullable Reading current() {
    if (fresh.passed()) {
      remeasure();
    }
    return reading;
  }

  private synchronized Claim admit(Fetch fetch, long expected, boolean declared) {
    long needed = declared ? expected : 1;
    Deadline waiting = Deadline.in(WAIT_MAX);
    while (current() != null && needed > 0 && needed > estimate() - sum(Claim::claimed)) {
      if (unmeasured > 0 && !slow && !waiting.passed()) {
        remeasure();
        fetch.touch();
        continue;
      }
      long free =
          Objects.requireNonNull(reading).free() - (waiting.passed() ? sum(Claim::proven) : 0);
      if (needed > free) {
        throw noSpace(
            free <= 0
                ? "the peer is full"
                : "the content needs about %d bytes, and %d are free".formatted(needed, free));
      }
      if (waiting.passed()) {
        break;
      }
      await(POLL.toNanos());
      fetch.touch();
    }
    Claim claim = new Claim(fetch, expected, declared);
    claims.add(claim);
    return claim;
  }

  private long estimate() {
    return reading == null ? Long.MAX_VALUE : reading.free() - unmeasured;
  }

  private long sum(ToLongFunction<Claim> bytes) {
    return claims.stream().mapToLong(bytes).sum();
  }

  private static ProblemException noSpace(String reason) {
    return new ProblemException(
        Problem.of(Problem.Kind.LIMIT, ErrorCodes.DISK_FULL, "The peer has too little disk space.")
            .with("said", NO_SPACE + reason));
  }

  @SuppressWarnings("WaitNotInLoop") // The callers have the loops.
  private synchronized void await(long nanos) {
    try {
      TimeUnit.NANOSECONDS.timedWait(this, nanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(Problem.Kind.CANCELLED, ErrorCodes.INTERRUPTED, "The fetch was cancelled."),
          e);
    }
  }

  /// Waits for a new measurement, unless measuring is slow or fails.
  ///
  /// @throws ProblemException `interrupted`
  public synchronized void remeasure() {
    long wanted = measurementsBegun + 1;
    Deadline deadline = Deadline.in(SLOW);
    wake.raise();
    while (measurementsEnded < wanted && !slow) {
      await(deadline.remainingNanos());
      slow |= measurementsEnded < wanted && deadline.passed();
    }
  }

  /// Records that the daemon has run out of space, whatever the measurements say.
  public synchronized void writeFailed() {
    writeFailed = true;
    expire();
  }

  public synchronized void daemonRestarted() {
    restarted = true;
    slow = false;
    expire();
  }

  private void expire() {
    fresh = Deadline.in(Duration.ZERO);
    wake.raise();
  }

  /// Returns the details of the last measurement, or null if there is none.
  public synchronized Heartbeat.@Nullable Disk details() {
    return reading == null ? null : reading.details();
  }

  /// Measures the disk until the thread is interrupted. A failure keeps the last reading.
  public void run() throws InterruptedException {
    boolean failing = false;
    while (true) {
      watch.awaitUp();
      long begun = System.nanoTime();
      try {
        measure();
        failing = false;
      } catch (ProblemException e) {
        if (!failing && !Thread.currentThread().isInterrupted()) {
          LOG.log(
              Level.WARNING,
              "cannot read the daemon's repository size; continuing without it: "
                  + DaemonProblem.text(e));
        }
        failing = true;
      }
      Duration took = Duration.ofNanos(System.nanoTime() - begun);
      boolean lengthy = took.compareTo(SLOW) > 0;
      boolean idle;
      synchronized (this) {
        measurementsEnded = measurementsBegun;
        slow = failing || lengthy;
        idle = claims.isEmpty();
        notifyAll();
      }
      Thread.sleep(failing ? probe : took.multipliedBy(lengthy ? REST_FACTOR : 1));
      wake.await(idle ? probe.multipliedBy(PROBES_WHEN_IDLE) : probe);
    }
  }

  private void measure() throws InterruptedException {
    long covered;
    boolean failed;
    synchronized (this) {
      measurementsBegun++;
      covered = unmeasured;
      failed = writeFailed;
      writeFailed = false;
      if (restarted) {
        restarted = false;
        meter.forgetRepository();
      }
    }
    DiskMeter.Reading now = meter.measure(failed);
    synchronized (this) {
      reading = now;
      fresh = Deadline.in(probe);
      unmeasured -= covered;
      stopExcess(now.free());
    }
    watch.setSizes(Math.max(0, now.free()), now.used());
  }

  /// Of fetches that do not fit together, the oldest continues.
  private void stopExcess(long free) {
    long older = 0;
    for (Claim claim : claims) {
      long own = claim.proven();
      if (claim.reachesReserve(free)
          || (older > 0 && own > 0 && older + own - 2 * UNREPORTED_BYTES > free)) {
        claim.ranOut();
        claim.fetch.outOfSpace();
      } else {
        older += own;
      }
    }
  }
}
