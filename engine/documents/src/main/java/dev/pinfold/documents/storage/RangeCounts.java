package dev.pinfold.documents.storage;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// Remembers the number of entries in disjoint key ranges that readers have scanned. A write into
/// a range removes it, except that an empty range keeps the part below the written key. Versions
/// are those of [RecordCache].
///
/// Thread-safe. Lookups take no lock.
final class RangeCounts {
  private static final int RECENT_BYTES_MAX = 256 << 10;

  /// The approximate heap size of a key and its references, without its content.
  private static final int OVERHEAD = 64;

  /// The keys from `from` up to, but not including, `to`, unchanged since `version`.
  @SuppressWarnings("ArrayRecordComponent") // The keys are never modified or compared by equals.
  record Range(byte[] from, byte[] to, int count, long version) {
    boolean contains(byte[] key) {
      return Arrays.compareUnsigned(key, to) < 0 && Arrays.compareUnsigned(from, key) <= 0;
    }

    /// Returns the part that is still known after a write into this range, or null.
    @Nullable Range afterWrite(byte[] key) {
      return count > 0 || Arrays.equals(from, key) ? null : new Range(from, key, 0, version);
    }

    int bytes() {
      return from.length + to.length + 2 * OVERHEAD;
    }
  }

  private record Batch(List<byte[]> keys, long version, long bytes) {}

  private final long bytesMax;
  private final NavigableMap<byte[], Range> ranges =
      new ConcurrentSkipListMap<>(Arrays::compareUnsigned);

  /// All batches after version [#recentAfter], for ranges that were scanned during those writes.
  private final Deque<Batch> recent = new ArrayDeque<>();

  private long recentAfter;
  private long recentBytes;
  private long bytes;

  RangeCounts(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// Returns the range that contains a key, or null if none is known at this version.
  @Nullable Range containing(byte[] key, long version) {
    Map.Entry<byte[], Range> below = ranges.floorEntry(key);
    Range range = below == null ? null : below.getValue();
    return range != null && range.version() <= version && range.contains(key) ? range : null;
  }

  /// Returns the first ranges between two keys, until they have `max` entries together.
  List<Range> within(byte[] from, byte[] to, long version, int max) {
    List<Range> found = new ArrayList<>();
    long count = 0;
    byte[] at = from;
    for (Range range : ranges.tailMap(from, true).values()) {
      if (count >= max || Arrays.compareUnsigned(range.to(), to) > 0) {
        break;
      }
      // A range that is added during the iteration can overlap one that it has replaced.
      if (range.version() <= version && Arrays.compareUnsigned(at, range.from()) <= 0) {
        found.add(range);
        count += range.count();
        at = range.to();
      }
    }
    return found;
  }

  /// Remembers a scanned range, as far as it has not changed since its version.
  synchronized void add(Range scanned) {
    if (scanned.version() < recentAfter
        || Arrays.compareUnsigned(scanned.from(), scanned.to()) >= 0) {
      return;
    }
    Range range = unchangedPart(scanned);
    if (range == null) {
      return;
    }
    if (bytes + range.bytes() > bytesMax) {
      clear();
    }
    Range below = containing(range.from(), Long.MAX_VALUE);
    if (below != null && !Arrays.equals(below.from(), range.from())) {
      remove(below);
    }
    ranges.subMap(range.from(), false, range.to(), false).values().forEach(this::remove);
    put(range);
  }

  private @Nullable Range unchangedPart(Range scanned) {
    Range range = scanned;
    for (Batch batch : recent.reversed()) {
      if (batch.version() <= scanned.version()) {
        break;
      }
      for (byte[] key : batch.keys()) {
        if (range != null && range.contains(key)) {
          range = range.afterWrite(key);
        }
      }
    }
    return range;
  }

  /// Announces the keys that a batch inserts or deletes.
  synchronized void write(List<byte[]> keys, long version) {
    long size = OVERHEAD;
    for (byte[] key : keys) {
      size += key.length + OVERHEAD;
      Range range = containing(key, Long.MAX_VALUE);
      Range rest = range == null ? null : range.afterWrite(key);
      if (rest != null) {
        put(rest);
      } else if (range != null) {
        remove(range);
      }
    }
    recent.add(new Batch(keys, version, size));
    recentBytes += size;
    while (recentBytes > RECENT_BYTES_MAX) {
      Batch oldest = recent.remove();
      recentBytes -= oldest.bytes();
      recentAfter = Math.max(recentAfter, oldest.version());
    }
  }

  /// Announces that any entry may change.
  synchronized void invalidate(long version) {
    recentAfter = version;
    clear();
  }

  private void clear() {
    ranges.clear();
    bytes = 0;
  }

  private void put(Range range) {
    Range replaced = ranges.put(range.from(), range);
    bytes += range.bytes() - (replaced == null ? 0 : replaced.bytes());
  }

  private void remove(Range range) {
    ranges.remove(range.from());
    bytes -= range.bytes();
  }
}
