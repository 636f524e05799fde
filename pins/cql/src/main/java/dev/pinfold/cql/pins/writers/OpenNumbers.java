package dev.pinfold.cql.pins.writers;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/// A snapshot of this node's open change numbers.
///
/// Every number below `next` that is not in `open` is permanently settled: its change was aborted,
/// or is durable and counted in this process.
///
/// @param next a lower bound on all numbers issued later
/// @param open the unsettled numbers below `next`
public record OpenNumbers(long next, SortedSet<Long> open) {

  public OpenNumbers {
    open = Collections.unmodifiableSortedSet(new TreeSet<>(open));
    if (!open.isEmpty() && open.last() >= next) {
      throw new IllegalArgumentException(
          "open numbers must be below " + next + ", but one is " + open.last());
    }
  }

  /// The low watermark: the least open or future number.
  public long horizon() {
    return open.isEmpty() ? next : open.first();
  }
}
