package dev.pinfold.volumes.watch.measure;

import java.util.Map;
import java.util.OptionalDouble;

/// Statistics of the ARC, the ZFS read cache that all pools on a host share.
///
/// @param hits the hits since boot, including hits on in-flight reads
/// @param misses the misses since boot
/// @param size the current size in bytes
/// @param sizeMax the maximum size in bytes
public record ArcStats(long hits, long misses, long size, long sizeMax) {

  static ArcStats of(String file, Map<String, String> values) {
    // Counted apart from 2.2 on: it waits for a read that another has begun.
    long waited = values.containsKey("iohits") ? Kstat.count(file, values, "iohits") : 0;
    return new ArcStats(
        Kstat.count(file, values, "hits") + waited,
        Kstat.count(file, values, "misses"),
        Kstat.count(file, values, "size"),
        Kstat.count(file, values, "c_max"));
  }

  /// The part of reads since an earlier look that were answered from the cache; empty if there was
  /// none.
  public OptionalDouble hitRatio(ArcStats earlier) {
    long hit = hits - earlier.hits;
    long missed = misses - earlier.misses;
    return hit < 0 || missed < 0 || hit + missed == 0
        ? OptionalDouble.empty()
        : OptionalDouble.of((double) hit / (hit + missed));
  }
}
