package dev.pinfold.cql.pins.changes;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatementBuilder;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.cql.pins.writers.Numbers;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.PinEvent;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;

/// Writes this node's change feed to the table `feed`, in segments named by their lowest change
/// number. A segment is registered in `feed_segments` before its first change.
///
/// A change is written as an intent before it is decided. If it is applied, the intent becomes the
/// feed entry; otherwise it is marked as aborted.
public final class ChangeLog {

  /// Maximum number of changes in a segment.
  public static final int SEGMENT_CHANGES = 50_000;

  /// Time until the next segment, in microseconds.
  public static final long SEGMENT_MICROS = 3_600_000_000L;

  /// The mark of an aborted change; never reused.
  static final byte VOID = 1;

  private final Cql cql;
  private final Numbers numbers;
  private final Slots slots;
  private final int writer;
  private final PreparedStatement begin;
  private final PreparedStatement insert;
  private final PreparedStatement mark;

  @GuardedBy("this")
  private long segment;

  @GuardedBy("this")
  private int used;

  public ChangeLog(Cql cql, Numbers numbers, Slots slots, int writer) {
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
  public record Reserved(long first, long segment) {}

  /// A change before its decision.
  public record Intent(long number, Cid cid, boolean removed, Instant at, List<PinEvent> events) {}

  /// Reserves consecutive numbers in one segment.
  public synchronized Reserved reserve(int n, long atLeast) {
    long first = numbers.reserve(n, atLeast);
    boolean done = false;
    try {
      if (segment == 0 || used + n > SEGMENT_CHANGES || first - segment >= SEGMENT_MICROS) {
        cql.write(List.of(begin.bind(writer, first, first, first)));
        segment = first;
        used = 0;
      }
      used += n;
      done = true;
      return new Reserved(first, segment);
    } finally {
      if (!done) {
        for (long number = first; number < first + n; number++) {
          numbers.settle(number);
        }
      }
    }
  }

  /// Returns the insertion of an intent.
  public BoundStatement write(long intoSegment, Intent intent) {
    BoundStatementBuilder builder =
        insert
            .boundStatementBuilder()
            .setInt("writer", writer)
            .setLong("segment", intoSegment)
            .setLong("number", intent.number())
            .setInt("slot", slots.of(intent.cid()))
            .setByteBuffer("cid", ByteBuffer.wrap(intent.cid().bytes()))
            .setBoolean("removed", intent.removed())
            .setInstant("at", intent.at())
            .setLong("stamp", intent.number());
    ByteBuffer events = Events.encode(intent.events());
    if (events != null) {
      builder = builder.setByteBuffer("events", events);
    }
    return builder.build();
  }

  /// Marks a change as aborted.
  public BoundStatement voids(long ofSegment, long number) {
    return voids(writer, ofSegment, number);
  }

  public BoundStatement voids(int ofWriter, long ofSegment, long number) {
    return mark.bind(ofWriter, ofSegment, number, VOID, number);
  }
}
