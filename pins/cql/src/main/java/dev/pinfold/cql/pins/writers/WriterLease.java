package dev.pinfold.cql.pins.writers;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.Problem.Kind;
import dev.pinfold.base.ProblemException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The lease on a writer id: this node's own id, or that of a dead writer during recovery.
///
/// The lease period starts when its last successful renewal was *sent*, because other nodes may
/// have seen the renewal at any time since. Elapsed time is measured with both the monotonic clock
/// and the wall clock, and the larger value is used: the monotonic clock stops while a machine is
/// suspended, and the wall clock can be set back.
///
/// Safe for use by many threads.
final class WriterLease {

  /// Number of stamps reserved by a renewal.
  private static final long STAMPS = 1_000_000;

  /// Both clocks at the sending of a renewal.
  private record Sent(long nanos, long millis) {}

  private final WriterTable table;
  private final LeaseTimes times;
  private final Clock clock;
  private final LongSupplier nanos;
  private final AtomicLong stamp;

  /// Held while the row is replaced.
  private final ReentrantLock replacing = new ReentrantLock();

  private volatile WriterRow row;
  private volatile Sent sent;
  private volatile boolean lost;

  /// Whether the row is missing, which happens only if the table was truncated.
  private volatile boolean gone;

  private volatile @Nullable ProblemException failure;

  private WriterLease(
      WriterTable table,
      LeaseTimes times,
      Clock clock,
      LongSupplier nanos,
      WriterRow row,
      Sent sent,
      long stamp) {
    this.table = table;
    this.times = times;
    this.clock = clock;
    this.nanos = nanos;
    this.row = row;
    this.sent = sent;
    this.stamp = new AtomicLong(stamp);
  }

  /// Takes a writer id, unless another node was faster.
  ///
  /// @param from the last row read; null for an unused id
  /// @param to the new row, without lease and stamps
  static @Nullable WriterLease take(
      WriterTable table,
      LeaseTimes times,
      Clock clock,
      LongSupplier nanos,
      @Nullable WriterRow from,
      WriterRow to) {
    Sent sent = new Sent(nanos.getAsLong(), clock.millis());
    long first = Math.max(from == null ? 0 : from.stamps(), micros(clock.instant()));
    Instant lease = clock.instant().truncatedTo(ChronoUnit.MILLIS).plus(times.lease());
    WriterRow taken = with(to, lease, to.horizon(), first + STAMPS);
    return table.replace(from, taken)
        ? new WriterLease(table, times, clock, nanos, taken, sent, first)
        : null;
  }

  private static WriterRow with(WriterRow row, @Nullable Instant lease, long horizon, long stamps) {
    return new WriterRow(row.writer(), row.incarnation(), lease, horizon, stamps, row.node());
  }

  static long micros(Instant instant) {
    return ChronoUnit.MICROS.between(Instant.EPOCH, instant);
  }

  WriterRow row() {
    return row;
  }

  boolean isLost() {
    return lost;
  }

  boolean isGone() {
    return gone;
  }

  /// Extends the lease, or notes its loss if another node has taken the id.
  ///
  /// @throws ProblemException if the outcome is unknown: the lease stays as it was
  void renew() {
    replacing.lock();
    try {
      if (lost) {
        return;
      }
      // Twice: the first conflict may be an earlier renewal of this node without an answer.
      boolean renewed = false;
      for (int i = 0; i < 2 && !renewed && !lost; i++) {
        Sent now = new Sent(nanos.getAsLong(), clock.millis());
        renewed = replace(with(row, nextLease(), row.horizon(), nextStamps()));
        if (renewed) {
          sent = now;
        }
      }
    } finally {
      replacing.unlock();
    }
  }

  /// The end of the next lease, different each time: the change shows others that the holder lives.
  private Instant nextLease() {
    Instant lease = clock.instant().truncatedTo(ChronoUnit.MILLIS).plus(times.lease());
    Instant last = row.lease();
    return last == null || lease.isAfter(last) ? lease : last.plusMillis(1);
  }

  private long nextStamps() {
    return Math.max(row.stamps(), stamp.get() + STAMPS);
  }

  /// Releases the id. If that fails, the lease runs out.
  ///
  /// @param horizon greater than all used change numbers
  void free(long horizon) {
    replacing.lock();
    try {
      if (!lost) {
        // First, so that no stamp is given out that belongs to the next holder.
        lost = true;
        boolean _ = replace(with(row, null, Math.max(row.horizon(), horizon), stamp.get() + 1));
      }
    } finally {
      replacing.unlock();
    }
  }

  private boolean replace(WriterRow to) {
    boolean replaced = table.replace(row, to);
    if (replaced) {
      row = to;
      failure = null;
      return true;
    }
    WriterRow found = table.now(row.writer());
    gone = found == null;
    if (found == null || found.isFree() || !found.incarnation().equals(row.incarnation())) {
      lost = true;
    } else {
      row = found;
    }
    return false;
  }

  /// Records the cause of a failed renewal, for later errors. The end of this lease is not a cause.
  void failed(ProblemException e) {
    if (!e.problem().code().equals(ErrorCodes.STORE_LEASE_LOST)) {
      failure = e;
    }
  }

  /// Forbids writes shortly before others may take the id, and after.
  ///
  /// @throws ProblemException `store_lease_lost`
  void check() {
    long elapsed = elapsed();
    if (lost || isOver(elapsed)) {
      throw lost(elapsed);
    }
  }

  private long elapsed() {
    Sent last = sent;
    return Math.max((nanos.getAsLong() - last.nanos) / 1_000_000, clock.millis() - last.millis);
  }

  private boolean isOver(long elapsed) {
    return elapsed > times.lease().minus(times.reserve()).toMillis();
  }

  /// Returns whether the lease is over only because the cluster is slow: a renewal is on its way,
  /// or was not answered in time.
  boolean isLate() {
    ProblemException last = failure;
    return !lost
        && isOver(elapsed())
        && (last == null || last.problem().code().equals(ErrorCodes.STORE_TIMEOUT));
  }

  /// A timestamp for plain writes of rows with a single writer: greater than all used by this
  /// holder and former ones.
  ///
  /// @throws ProblemException `store_lease_lost`
  long stamp() {
    check();
    long next = stamp.incrementAndGet();
    if (next >= row.stamps()) {
      throw lost(0);
    }
    return next;
  }

  private ProblemException lost(long elapsed) {
    Problem problem =
        Problem.of(
                Kind.UNAVAILABLE,
                ErrorCodes.STORE_LEASE_LOST,
                lost
                    ? "Another node has taken over this node's writer id. Writes resume when"
                        + " it has acquired a new one."
                    : "This node's writer lease was not renewed in time. Writes resume when the"
                        + " cluster responds.")
            .with("writer", row.writer())
            .with("renewed-before", Duration.ofMillis(elapsed).toString());
    return new ProblemException(problem, failure);
  }
}
