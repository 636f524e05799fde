package dev.pinfold.pins.reconcile;

import java.time.Duration;
import java.util.function.LongSupplier;

/// Computes the size of the [Reconciler]'s steps and the rests between them. Each copy causes
/// several commits that compete with pin requests, so copies start more slowly while clients write.
///
/// Thread-safe.
final class Pacer {

  /// A scan that changes nothing uses a tenth of one thread.
  private static final int SCAN_REST = 9;

  /// Without clients, starting copies uses a quarter of one thread.
  private static final int COPY_REST = 3;

  /// The additional rest, relative to the step, while a client's write is always in flight.
  private static final int REPAIR_YIELD = 40;

  private static final int ROUTINE_YIELD = 80;

  /// The peers of a step respond at the same time, which delays requests.
  private static final int TARGETS_UNDER_LOAD = 6;

  private static final double LOAD_MIN = 0.02;

  /// Guarantees progress under any load.
  private static final long YIELD_NANOS_MAX = Duration.ofMillis(300).toNanos();

  /// Limits the delay of the other tasks on the same thread.
  private static final long SLICE_NANOS = Duration.ofMillis(50).toNanos();

  private static final long SAMPLE_NANOS = Duration.ofMillis(500).toNanos();

  private final LongSupplier requestNanos;
  private long sampledAt;
  private long sampledNanos;

  /// The share of the time that the store has recently spent on clients' writes, at most 1.
  private double load;

  private long owedNanos;

  /// @param requestNanos returns the total duration of clients' writes
  /// @param now the value of [System#nanoTime], as are the other times
  Pacer(LongSupplier requestNanos, long now) {
    this.requestNanos = requestNanos;
    this.sampledAt = now;
  }

  /// Returns whether clients have been writing recently.
  synchronized boolean isLoaded() {
    return load >= LOAD_MIN;
  }

  /// Returns the most peers that one step may assign copies to. Larger steps cost less per copy.
  synchronized int targetsPerStep() {
    return isLoaded() ? TARGETS_UNDER_LOAD : Integer.MAX_VALUE;
  }

  /// Records a step, and schedules the rest that follows it.
  ///
  /// @param repairing whether a repair or a drain is running
  synchronized void record(Reconciler.Step step, boolean repairing, long start, long end) {
    if (end - sampledAt >= SAMPLE_NANOS) {
      long total = requestNanos.getAsLong();
      load = Math.min(1, (double) (total - sampledNanos) / (double) (end - sampledAt));
      sampledNanos = total;
      sampledAt = end;
    }
    long nanos = end - start;
    long yielded = (long) (load * (double) nanos * (repairing ? REPAIR_YIELD : ROUTINE_YIELD));
    owedNanos =
        switch (step) {
          case SCANNED -> Math.min(SLICE_NANOS, SCAN_REST * nanos);
          case COPIED ->
              Math.min(SLICE_NANOS, COPY_REST * nanos) + Math.min(YIELD_NANOS_MAX, yielded);
          case IDLE, BUSY -> 0;
        };
  }

  /// Removes and returns the next part of the rest in nanoseconds, or 0 if the rest is over.
  synchronized long takeRest() {
    long slice = Math.min(SLICE_NANOS, owedNanos);
    owedNanos -= slice;
    return slice;
  }
}
