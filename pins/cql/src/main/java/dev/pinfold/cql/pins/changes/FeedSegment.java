package dev.pinfold.cql.pins.changes;

import dev.pinfold.cql.pins.writers.WriterTable;
import dev.pinfold.pins.KeyRange;
import java.util.List;

/// A period of the change feed in the table `feed`. It has one partition for each *lane*, which is
/// a [KeyRange] of one level. All writers that use the same level and width share the partitions,
/// so the holder of a range reads one partition however many servers write.
///
/// A segment of release 1.0.0 has one partition, which belongs to one writer.
///
/// @param start the lowest number
public record FeedSegment(Series series, long start) {

  /// A wide segment has 2 to this power numbers, which is 71 minutes. No segment is longer.
  static final int WIDE = 32;

  /// The same for a narrow segment, which has 17 seconds.
  static final int NARROW = 24;

  private static final int WRITER_BITS = Integer.numberOfTrailingZeros(WriterTable.WRITERS_MAX);
  private static final int SHARED = -1;

  /// The two sets of lanes in a segment.
  public enum Index {
    /// Every change, by the key of its pin.
    PINS,
    /// A copy of each change with request events, by the key of each owner. With one lane, the
    /// first set serves instead.
    OWNERS
  }

  /// The segments with the same lanes, of which no two overlap.
  ///
  /// @param writer the only writer, or -1 if the segments are shared
  /// @param shift the binary logarithm of the greatest length
  public record Series(int writer, int level, int shift) {

    static Series shared(int level, int shift) {
      return new Series(SHARED, level, shift);
    }

    static Series of(int writer) {
      return new Series(writer, 0, WIDE);
    }

    boolean isShared() {
      return writer == SHARED;
    }

    /// Returns the segment that a writer registers with a change number.
    FeedSegment segmentAt(long number) {
      return new FeedSegment(this, isShared() ? number >> shift << shift : number);
    }

    /// Returns the lanes that overlap a range, as values of the column `writer`.
    List<Integer> lanes(Index index, KeyRange range) {
      return range.at(level).stream().map(lane -> lane(index, lane)).toList();
    }

    int lane(Index index, KeyRange lane) {
      int set = (index == Index.OWNERS && level > 0 ? 2 : 0) + (shift == WIDE ? 0 : 1);
      return isShared()
          ? -((set << (KeyRange.LEASED_LEVEL_MAX + 1)) + (1 << level) + lane.index())
          : writer;
    }
  }

  /// Decodes a row of `feed_segments`.
  static FeedSegment of(int writer, long registered, long first) {
    Series series =
        first < 0
            ? Series.shared((int) (-first / Long.SIZE), (int) (-first % Long.SIZE))
            : Series.of(writer);
    return series.segmentAt(registered);
  }

  /// Returns the column `first` of `feed_segments`.
  long first() {
    return series.isShared() ? -((long) series.level() * Long.SIZE + series.shift()) : start;
  }

  /// Returns a number above all those of the segment.
  long end() {
    return start + (1L << series.shift());
  }

  /// Returns the column `number`. Two writers can use the same number, so it includes the writer.
  long key(long number, int writer) {
    return series.isShared() ? number << WRITER_BITS | writer : number;
  }

  long number(long key) {
    return series.isShared() ? key >> WRITER_BITS : key;
  }

  int writer(long key) {
    return series.isShared() ? (int) key & (WriterTable.WRITERS_MAX - 1) : series.writer();
  }
}
