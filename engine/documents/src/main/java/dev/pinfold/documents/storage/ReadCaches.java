package dev.pinfold.documents.storage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps the caches of a [Store] consistent with its writes. They never change a result.
///
/// Thread-safe, with one writer at a time.
final class ReadCaches implements AutoCloseable {
  /// A step of a scan takes this long if it skips about a hundred tombstones.
  static final Duration SLOW_STEP = Duration.ofNanos(50_000);

  final RecordCache records;

  /// The empty beginnings of index ranges, whose ends are the low-water marks of scans.
  final RangeCounts emptyRanges;

  /// The counts of short runs of index entries.
  final RangeCounts buckets;

  final long slowStepNanos;
  private volatile long version;

  ReadCaches(long recordBytes, Duration slowStep) {
    this.records = new RecordCache(recordBytes);
    this.emptyRanges = new RangeCounts(recordBytes / 32);
    this.buckets = new RangeCounts(recordBytes / 8);
    this.slowStepNanos = slowStep.toNanos();
  }

  /// Returns the current version. A reader must call this before it reads or takes a snapshot.
  long version() {
    return version;
  }

  /// Applies a batch before the store writes it. Readers use the result after [#finish].
  void announce(WriteBuffer batch) {
    long next = version + 1;
    List<byte[]> entries = new ArrayList<>();
    batch.forEach(
        new WriteBuffer.Visitor() {
          @Override
          public void write(Table table, byte[] key, byte @Nullable [] value) {
            if (RecordCache.covers(table)) {
              records.write(table, key, value, next);
            } else if (table == Table.INDEXES) {
              entries.add(key);
            }
          }

          @Override
          public void deleteRange(Table table) {
            if (table != Table.CHANGES) {
              invalidate();
            }
          }
        });
    emptyRanges.write(entries, next);
    buckets.write(entries, next);
  }

  /// Announces a write whose keys or outcome are unknown.
  void invalidate() {
    records.invalidate(version + 1);
    emptyRanges.invalidate(version + 1);
    buckets.invalidate(version + 1);
  }

  /// Ends the announced write.
  synchronized void finish() {
    version++;
  }

  @Override
  public void close() {
    records.close();
  }
}
