package dev.pinfold.cql.pins.writers;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/// Generates unique, increasing change numbers from the clock's microseconds. A number is open
/// until it is settled: its change is either durable with all secondary data, or permanently
/// aborted.
///
/// One lock guards all state, so no number is issued below a published horizon.
public final class Numbers {

  private final LongSupplier micros;

  @GuardedBy("this")
  private long last;

  @GuardedBy("this")
  private final TreeSet<Long> open = new TreeSet<>();

  /// @param micros clock of the system
  /// @param last greatest number given out before by this writer
  public Numbers(LongSupplier micros, long last) {
    this.micros = micros;
    this.last = last;
  }

  /// Gives out `n` consecutive numbers, all of them open.
  ///
  /// @param atLeast lower bound for the first
  /// @return the first
  public synchronized long reserve(int n, long atLeast) {
    long first = Math.max(Math.max(last + 1, micros.getAsLong()), atLeast);
    last = first + n - 1;
    for (long number = first; number <= last; number++) {
      open.add(number);
    }
    return first;
  }

  /// Settles a number.
  public synchronized void settle(long number) {
    if (!open.remove(number)) {
      throw new IllegalStateException("the change number is not open: " + number);
    }
  }

  /// The low watermark: the least open or future number.
  public synchronized long horizon() {
    if (!open.isEmpty()) {
      return open.first();
    }
    last = Math.max(last, micros.getAsLong());
    return last + 1;
  }

  /// A number without a change: greater than all given out before, less than all later ones.
  public synchronized long moment() {
    last = Math.max(last + 1, micros.getAsLong());
    return last;
  }

  /// Returns whether no number is open.
  public synchronized boolean isQuiet() {
    return open.isEmpty();
  }

  /// A snapshot of the open numbers.
  public synchronized OpenNumbers openNumbers() {
    last = Math.max(last, micros.getAsLong());
    return new OpenNumbers(last + 1, open);
  }
}
