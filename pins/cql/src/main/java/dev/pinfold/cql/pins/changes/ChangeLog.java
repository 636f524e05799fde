package dev.pinfold.cql.pins.changes;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.cql.pins.writers.Numbers;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.Tokens;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.KeyRange;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Writes this node's changes to the table `feed`. It registers each [FeedSegment] in
/// `feed_segments` before its first change there. The segments have about one lane per server.
///
/// A change is written as an intent before it is decided. If it is applied, the intent becomes the
/// feed entry; otherwise it is marked as aborted.
public final class ChangeLog {

  /// The changes of a writer after which it continues a wide segment with narrow ones.
  public static final int WIDE_CHANGES = 50_000;

  /// The length of a wide segment.
  public static final Duration WIDE_LENGTH = Duration.of(1L << FeedSegment.WIDE, ChronoUnit.MICROS);

  /// The length of a narrow segment.
  public static final Duration NARROW_LENGTH =
      Duration.of(1L << FeedSegment.NARROW, ChronoUnit.MICROS);

  /// Release 1.0.0 limits its segments to this length and to [#WIDE_CHANGES].
  private static final long UNSHARED_MICROS = 3_600_000_000L;

  /// The mark of an aborted change; never reused.
  static final byte VOID = 1;

  private final Cql cql;
  private final Numbers numbers;
  private final Slots slots;
  private final int writer;
  private final IntSupplier servers;
  private final PreparedStatement begin;
  private final PreparedStatement insert;
  private final PreparedStatement mark;

  @GuardedBy("this")
  private @Nullable FeedSegment segment;

  /// The changes in the current wide or unshared segment, and in the narrow ones that continue it.
  @GuardedBy("this")
  private int used;

  /// The copies that this writer has put into each owners' lane of the current wide segment.
  @GuardedBy("this")
  private final Map<Integer, Integer> copies = new HashMap<>();

  @GuardedBy("this")
  private int copiesMax;

  private volatile long newest;

  /// @param servers returns the number of writers, or 0 while one of release 1.0.0 may be reading
  public ChangeLog(Cql cql, Numbers numbers, Slots slots, int writer, IntSupplier servers) {
    this.servers = servers;
    this.newest = numbers.moment();
    this.cql = cql;
    this.numbers = numbers;
    this.slots = slots;
    this.writer = writer;
    this.begin =
        cql.prepare(
            "INSERT INTO feed_segments (writer, segment, first) VALUES (?, ?, ?)"
                + " USING TIMESTAMP ?");
    this.insert =
        cql.prepare(
            "INSERT INTO feed (writer, segment, number, slot, cid, removed, at, events)"
                + " VALUES (:writer, :segment, :number, :slot, :cid, :removed, :at, :events)"
                + " USING TIMESTAMP :stamp");
    this.mark =
        cql.prepare(
            "INSERT INTO feed (writer, segment, number, state) VALUES (?, ?, ?, ?)"
                + " USING TIMESTAMP ?");
  }

  /// Numbers for changes, with the segment they belong to.
  public record Reserved(long first, FeedSegment segment) {}

  /// A change before its decision.
  ///
  /// @param owners supplies the owners for whom the change has request events
  public record Intent(
      long number,
      Cid cid,
      boolean removed,
      Instant at,
      FeedPayload payload,
      Supplier<IntStream> owners) {}

  /// Returns a number that no change of this writer id exceeds.
  public long newest() {
    return newest;
  }

  /// Reserves consecutive numbers in one segment.
  public synchronized Reserved reserve(int n, long atLeast) {
    long first = numbers.reserve(n, atLeast);
    newest = first + n - 1;
    boolean done = false;
    try {
      if (first >> FeedSegment.NARROW != newest >> FeedSegment.NARROW) {
        return reserve(n, newest + 1);
      }
      FeedSegment next = segmentFor(first, n);
      if (!next.equals(segment)) {
        cql.write(List.of(begin.bind(writer, first, next.first(), first)));
        segment = next;
      }
      used += n;
      done = true;
      return new Reserved(first, next);
    } finally {
      if (!done) {
        LongStream.range(first, first + n).forEach(numbers::settle);
      }
    }
  }

  @GuardedBy("this")
  private FeedSegment segmentFor(long first, int n) {
    FeedSegment last = segment;
    int count = servers.getAsInt();
    if (count == 0) {
      if (last != null
          && !last.series().isShared()
          && used + n <= WIDE_CHANGES
          && first - last.start() < UNSHARED_MICROS) {
        return last;
      }
      used = 0;
      return FeedSegment.Series.of(writer).segmentAt(first);
    }
    if (last == null || first >> FeedSegment.WIDE != last.start() >> FeedSegment.WIDE) {
      used = 0;
      copies.clear();
      copiesMax = 0;
    }
    // All writers add to the lane of a busy owner.
    int shift =
        used + n <= WIDE_CHANGES && copiesMax <= WIDE_CHANGES / count
            ? FeedSegment.WIDE
            : FeedSegment.NARROW;
    return FeedSegment.Series.shared(KeyRange.levelFor(count, 0), shift).segmentAt(first);
  }

  /// Returns the insertions of an intent.
  public List<BoundStatement> write(FeedSegment into, Intent intent) {
    BoundStatement row =
        insert
            .boundStatementBuilder()
            .setLong("segment", into.start())
            .setLong("number", into.key(intent.number(), writer))
            .setInt("slot", slots.of(intent.cid()))
            .setByteBuffer("cid", ByteBuffer.wrap(intent.cid().bytes()))
            .setBoolean("removed", intent.removed())
            .setInstant("at", intent.at())
            .setByteBuffer("events", intent.payload().encode())
            .setLong("stamp", intent.number())
            .build();
    int[] lanes = lanes(into, intent).toArray();
    for (int i = 1; i < lanes.length; i++) {
      countCopy(lanes[i]);
    }
    return IntStream.of(lanes).mapToObj(lane -> row.setInt("writer", lane)).toList();
  }

  private synchronized void countCopy(int lane) {
    copiesMax = Math.max(copiesMax, copies.merge(lane, 1, Integer::sum));
  }

  /// Returns the lane of the pin, and then those of the owners.
  private IntStream lanes(FeedSegment of, Intent intent) {
    FeedSegment.Series series = of.series();
    if (series.level() == 0) {
      return IntStream.of(series.lane(FeedSegment.Index.PINS, KeyRange.ALL));
    }
    KeyRange range = KeyRange.of(Tokens.ofSlot(slots.of(intent.cid())), series.level());
    return IntStream.concat(
        IntStream.of(series.lane(FeedSegment.Index.PINS, range)),
        intent
            .owners()
            .get()
            .map(owner ->
                series.lane(
                    FeedSegment.Index.OWNERS,
                    KeyRange.of(KeyRange.keyOfOwner(owner), series.level())))
            .distinct());
  }

  /// Returns the writes that mark a change as aborted.
  public List<BoundStatement> voids(FeedSegment of, Intent intent) {
    return lanes(of, intent)
        .mapToObj(lane -> voids(of, lane, of.key(intent.number(), writer)))
        .toList();
  }

  /// Marks one row as aborted.
  BoundStatement voids(FeedSegment of, int lane, long key) {
    return mark.bind(lane, of.start(), key, VOID, of.number(key));
  }
}
