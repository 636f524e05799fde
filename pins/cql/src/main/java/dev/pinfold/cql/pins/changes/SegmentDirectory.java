package dev.pinfold.cql.pins.changes;

import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.cql.session.Cql;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/// Reads the table `feed_segments`, in which each writer registers a segment under the number of
/// its first change there. The rows below the low watermark are final, so each is read once.
///
/// Thread-safe.
final class SegmentDirectory {

  /// ScyllaDB's limit on the partitions of one statement.
  private static final int KEYS_MAX = 100;

  private static final long LONGEST = 1L << FeedSegment.WIDE;

  private final Cql cql;
  private final IntSupplier writers;
  private final PreparedStatement read;
  private final Map<FeedSegment.Series, NavigableSet<Long>> starts = new ConcurrentHashMap<>();
  private final ReentrantLock reading = new ReentrantLock();

  /// The registrations that were read: from the first number, and below the second.
  private long from = Long.MAX_VALUE;

  private long to = Long.MIN_VALUE;

  /// @param writers an upper bound of the writer ids, as of the last low watermark
  SegmentDirectory(Cql cql, IntSupplier writers) {
    this.cql = cql;
    this.writers = writers;
    // A scan of the table would wait for a killed ScyllaDB node until the others mark it as down.
    this.read =
        cql.prepare(
            "SELECT writer, segment, first FROM feed_segments WHERE writer IN ? AND segment >= ? AND segment < ?");
  }

  /// Returns the starts of the segments that can have a change between two numbers, and of some
  /// others. The caller must not change them.
  ///
  /// @param end at most the low watermark
  /// @param kept a number below which no reader asks for changes
  Map<FeedSegment.Series, NavigableSet<Long>> between(long after, long end, long kept) {
    long first = Math.max(after, 0) - LONGEST;
    reading.lock();
    try {
      if (from > to) {
        load(first, end);
        from = first;
        to = end;
      }
      if (first < from) {
        load(first, from);
        from = first;
      }
      if (end > to) {
        load(to, end);
        to = end;
        long expired = Math.min(after, kept) - 2 * LONGEST;
        starts.values().forEach(series -> series.headSet(expired).clear());
        from = Math.max(from, expired + LONGEST);
      }
      return starts;
    } finally {
      reading.unlock();
    }
  }

  private void load(long first, long end) {
    IntStream.range(0, first < end ? writers.getAsInt() : 0)
        .boxed()
        .gather(Gatherers.windowFixed(KEYS_MAX))
        .forEach(ids -> read(ids, first, end).forEach(this::add));
  }

  private void add(FeedSegment segment) {
    starts
        .computeIfAbsent(segment.series(), _ -> new ConcurrentSkipListSet<>())
        .add(segment.start());
  }

  /// Returns the segments in which a writer can have changes from a number on.
  Set<FeedSegment> of(int writer, long number) {
    Set<FeedSegment> segments = read(List.of(writer), number - LONGEST, Long.MAX_VALUE);
    segments.removeIf(segment -> segment.end() <= number);
    return segments;
  }

  private Set<FeedSegment> read(List<Integer> ids, long first, long end) {
    Set<FeedSegment> segments = new LinkedHashSet<>();
    for (Row row : cql.rows(read.bind(ids, first, end))) {
      segments.add(
          FeedSegment.of(row.getInt("writer"), row.getLong("segment"), row.getLong("first")));
    }
    return segments;
  }
}
