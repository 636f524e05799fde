package dev.pinfold.pins;

import dev.pinfold.model.Placement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// The times of a pin's last gateway reads for one owner.
///
/// @param times at most [#REPEATED] times, the oldest first
public record RecentReads(List<Instant> times) {

  /// The number of reads that promote content.
  public static final int REPEATED = 3;

  public static final RecentReads NONE = new RecentReads(List.of());

  /// Adds reads that happened at about the same time.
  public RecentReads plus(long count, Instant time) {
    List<Instant> all = new ArrayList<>(times);
    all.addAll(Collections.nCopies((int) Math.min(count, REPEATED), time));
    Collections.sort(all);
    return new RecentReads(
        List.copyOf(all.subList(Math.max(0, all.size() - REPEATED), all.size())));
  }

  /// Omits the reads that were recorded by a clock that was ahead.
  public RecentReads asOf(Instant now) {
    Instant limit = now.plus(Placement.AHEAD_MAX);
    return times.isEmpty() || !times.getLast().isAfter(limit)
        ? this
        : new RecentReads(times.stream().filter(time -> !time.isAfter(limit)).toList());
  }

  boolean isRepeatedAfter(Instant start) {
    return times.size() == REPEATED && times.getFirst().isAfter(start);
  }

  /// Returns the time of the last read, or `start` if that is later.
  Instant idleSince(Instant start) {
    return times.isEmpty() || times.getLast().isBefore(start) ? start : times.getLast();
  }
}
