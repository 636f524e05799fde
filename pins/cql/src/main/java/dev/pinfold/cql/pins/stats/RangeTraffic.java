package dev.pinfold.cql.pins.stats;

import dev.pinfold.model.Cid;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Counts the operations on one slot range during an interval. It finds a dominant CID in constant
/// space, by the Boyer-Moore majority vote.
///
/// Safe for use by many threads.
final class RangeTraffic {

  /// A CID is named only if it leads by this many operations, so that quiet ranges store none.
  private static final int LEAD_MIN = 100;

  private long reads;
  private long writes;
  private @Nullable Cid candidate;

  /// A lower bound of the candidate's operations.
  private long lead;

  synchronized void count(Cid cid, boolean isWrite) {
    if (isWrite) {
      writes++;
    } else {
      reads++;
    }
    if (lead == 0) {
      candidate = cid;
    }
    lead += Objects.equals(cid, candidate) ? 1 : -1;
  }

  /// Ends the interval and returns its rates, without sizes.
  synchronized SlotRange end(int range, double seconds) {
    boolean dominant = lead >= LEAD_MIN && 4 * lead >= reads + writes;
    SlotRange rates =
        new SlotRange(
            range,
            0,
            0,
            reads / seconds,
            writes / seconds,
            dominant ? String.valueOf(candidate) : null);
    reads = 0;
    writes = 0;
    lead = 0;
    return rates;
  }
}
