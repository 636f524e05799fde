package dev.pinfold.documents.storage;

import dev.pinfold.documents.storage.RangeCounts.Range;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Scans index entries in a snapshot, and uses the results of earlier scans.
///
/// A queue begins with the tombstones of its finished work. A scan that was slow to cross the empty
/// beginning of its range therefore records a low-water mark, and later scans start or end there.
/// A count records buckets of entries, and later counts scan only the buckets that have changed.
///
/// Not thread-safe.
final class CachingCursor implements RecordCursor {
  static final int BUCKET = 128;

  /// Opens an uncached scan of the snapshot.
  interface Source {
    RecordCursor scan(byte[] from, byte[] to, boolean descending);
  }

  private final ReadCaches caches;
  private final long version;
  private final Source source;
  private final boolean descending;

  /// There is no entry between this key and the lower bound of [#entries].
  private final byte[] emptyFrom;

  private final byte[] to;

  /// Null if the whole range is known to be empty.
  private final @Nullable RecordCursor entries;

  private byte @Nullable [] key;

  /// Whether the next step can cross the beginning of the range.
  private boolean mayCross = true;

  private long stepNanos;

  CachingCursor(
      ReadCaches caches, long version, Source source, byte[] from, byte[] to, boolean descending) {
    this.caches = caches;
    this.version = version;
    this.source = source;
    this.descending = descending;
    Range empty = caches.emptyRanges.containing(from, version);
    this.emptyFrom = empty == null ? from.clone() : empty.from();
    byte[] low = empty == null ? from : empty.to();
    this.to = to.clone();
    long start = System.nanoTime();
    this.entries = Arrays.compareUnsigned(low, to) < 0 ? source.scan(low, to, descending) : null;
    this.stepNanos = System.nanoTime() - start;
  }

  @Override
  public boolean next() {
    if (entries == null) {
      return false;
    }
    byte[] previous = key;
    long start = mayCross ? System.nanoTime() : 0;
    key = entries.next() ? entries.key() : null;
    if (mayCross && (!descending || key == null)) {
      mayCross = false;
      if (stepNanos + System.nanoTime() - start >= caches.slowStepNanos) {
        byte[] lowest = descending ? previous : key;
        caches.emptyRanges.add(new Range(emptyFrom, lowest == null ? to : lowest, 0, version));
      }
    }
    stepNanos = 0;
    return key != null;
  }

  @Override
  public int countRemaining(int max) {
    if (descending || key == null) {
      return RecordCursor.super.countRemaining(max);
    }
    byte[] at = successor(key);
    List<Range> known = caches.buckets.within(at, to, version, max);
    long count = known.stream().mapToLong(Range::count).sum();
    for (Range bucket : known) {
      count += count(at, bucket.from(), max - count);
      at = bucket.to();
    }
    return (int) Math.min(max, count + count(at, to, max - count));
  }

  /// Counts up to `max` entries that are in no bucket, and records buckets for them.
  private int count(byte[] first, byte[] end, long max) {
    if (max <= 0 || Arrays.compareUnsigned(first, end) >= 0) {
      return 0;
    }
    int count = 0;
    byte[] start = first;
    try (RecordCursor gap = source.scan(first, end, false)) {
      while (count < max && gap.next()) {
        if (++count % BUCKET == 0) {
          byte[] next = successor(gap.key());
          caches.buckets.add(new Range(start, next, BUCKET, version));
          start = next;
        }
      }
    }
    // A partial bucket at the end of the scan would fragment a list that grows there.
    if (count < max && !Arrays.equals(end, to)) {
      caches.buckets.add(new Range(start, end, count % BUCKET, version));
    }
    return count;
  }

  private static byte[] successor(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  @Override
  public byte[] key() {
    return Objects.requireNonNull(key).clone();
  }

  @Override
  public byte[] value() {
    return Objects.requireNonNull(entries).value();
  }

  @Override
  public void seek(byte[] target) {
    mayCross = false;
    key = null;
    if (entries != null) {
      entries.seek(target);
    }
  }

  @Override
  public void close() {
    if (entries != null) {
      entries.close();
    }
  }
}
