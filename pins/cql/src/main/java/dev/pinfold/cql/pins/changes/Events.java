package dev.pinfold.cql.pins.changes;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatementBuilder;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.PinEvent;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// The events of each CID, in the table `pin_events`.
///
/// A row's timestamp is its change number, so writes are idempotent. The events of one change share
/// a row ([PackedEvents]).
public final class Events {

  /// Maximum number of events returned for a CID, and kept of one change: the values of a byte.
  public static final int KEPT = 256;

  /// One change in so many checks for surplus events.
  public static final int TRIM_EVERY = 64;

  /// The `kind` of a row with several events; never reused.
  private static final byte PACKED = -1;

  private final Cql cql;
  private final Slots slots;
  private final PreparedStatement insert;
  private final PreparedStatement read;
  private final PreparedStatement trim;

  public Events(Cql cql, Slots slots) {
    this.cql = cql;
    this.slots = slots;
    this.insert =
        cql.prepare(
            "INSERT INTO pin_events (slot, cid, number, place, at, kind, owner, peer, details)"
                + " VALUES (:slot, :cid, :number, :place, :at, :kind, :owner, :peer, :details)"
                + " USING TIMESTAMP :stamp");
    this.read =
        cql.prepare(
            "SELECT number, at, kind, owner, peer, details FROM pin_events"
                + " WHERE slot = :slot AND cid = :cid LIMIT :most");
    this.trim =
        cql.prepare(
            "DELETE FROM pin_events USING TIMESTAMP :stamp"
                + " WHERE slot = :slot AND cid = :cid AND number < :number");
  }

  /// The last events of a change, up to the limit.
  public static List<PinEvent> kept(List<PinEvent> events) {
    return events.subList(Math.max(0, events.size() - KEPT), events.size());
  }

  public List<BoundStatement> writes(Cid cid, long number, List<PinEvent> events) {
    // A packed row has the last place, which only a change with the maximum of events also needs.
    if (events.size() > 1 && events.size() < KEPT) {
      Instant at = events.getFirst().at();
      return List.of(
          row(cid, number, KEPT - 1, at, PACKED)
              .setString("details", PackedEvents.encode(at, events))
              .build());
    }
    List<BoundStatement> writes = new ArrayList<>(events.size());
    for (int place = 0; place < events.size(); place++) {
      PinEvent event = events.get(place);
      BoundStatementBuilder builder =
          row(cid, number, place, event.at(), (byte) event.kind().number());
      if (event.owner() != 0) {
        builder = builder.setInt("owner", event.owner());
      }
      if (!event.peer().isEmpty()) {
        builder = builder.setString("peer", event.peer());
      }
      if (!event.details().isEmpty()) {
        builder = builder.setString("details", event.details());
      }
      writes.add(builder.build());
    }
    return List.copyOf(writes);
  }

  private BoundStatementBuilder row(Cid cid, long number, int place, Instant at, byte kind) {
    return of(insert, cid)
        .setLong("number", number)
        .setByte("place", (byte) (place + Byte.MIN_VALUE))
        .setInstant("at", at)
        .setByte("kind", kind)
        .setLong("stamp", number);
  }

  /// Events of a CID, the newest first.
  public List<PinEvent> of(Cid cid, int max) {
    return of(List.of(cid), max).getFirst();
  }

  /// Events of each CID, in the order of `cids`.
  ///
  /// @param max limit for each CID
  public List<List<PinEvent>> of(List<Cid> cids, int max) {
    List<BoundStatement> statements = new ArrayList<>(cids.size());
    for (Cid cid : cids) {
      statements.add(of(read, cid).setInt("most", Math.clamp(max, 1, KEPT)).build());
    }
    List<List<PinEvent>> all = new ArrayList<>(cids.size());
    for (List<Row> rows : cql.all(statements)) {
      all.add(newest(rows, Math.min(max, KEPT)));
    }
    return all;
  }

  /// Returns the events of a CID with the numbers of their changes, the newest first.
  public List<Numbered> numbered(Cid cid, int max) {
    int most = Math.clamp(max, 1, KEPT);
    return events(cql.rows(of(read, cid).setInt("most", most).build()), most);
  }

  /// Events of a CID in a partition where it is not looked for, the newest first.
  public List<PinEvent> elsewhere(int slot, Cid cid) {
    return newest(cql.rows(of(read, cid).setInt("slot", slot).setInt("most", KEPT).build()), KEPT);
  }

  private static List<PinEvent> newest(Iterable<Row> rows, int max) {
    return events(rows, max).stream().map(Numbered::event).toList();
  }

  /// An event with the number of its change.
  public record Numbered(long number, PinEvent event) {}

  /// Decodes at most `max` events, the newest first.
  private static List<Numbered> events(Iterable<Row> rows, int max) {
    List<Numbered> events = new ArrayList<>();
    long packedNumber = -1;
    for (Row row : rows) {
      long number = row.getLong("number");
      Instant at = Objects.requireNonNull(row.getInstant("at"));
      String details = Objects.requireNonNullElse(row.getString("details"), "");
      if (row.getByte("kind") == PACKED) {
        packedNumber = number;
        for (PinEvent event : PackedEvents.decode(at, details).reversed()) {
          events.add(new Numbered(number, event));
        }
      } else if (number != packedNumber) {
        // A recovered change of a server of schema 1 can have its events in both forms.
        PinEvent.Kind kind = PinEvent.Kind.of(row.getByte("kind"));
        String peer = Objects.requireNonNullElse(row.getString("peer"), "");
        events.add(
            new Numbered(number, new PinEvent(at, kind, row.getInt("owner"), peer, details)));
      }
      if (events.size() >= max) {
        return events.subList(0, max);
      }
    }
    return events;
  }

  /// Returns whether a change checks for surplus events.
  public static boolean trims(long number) {
    return number % TRIM_EVERY == 0;
  }

  /// Deletes events beyond the limit.
  public List<BoundStatement> trimming(Cid cid, long number) {
    List<Numbered> newest =
        events(cql.rows(of(read, cid).setInt("most", KEPT + 1).build()), KEPT + 1);
    return newest.size() > KEPT
        ? List.of(deletion(cid, newest.get(KEPT - 1).number(), number))
        : List.of();
  }

  /// Deletes the events of changes below `number`, with `stamp` as timestamp.
  public BoundStatement deletion(Cid cid, long number, long stamp) {
    return of(trim, cid).setLong("number", number).setLong("stamp", stamp).build();
  }

  private BoundStatementBuilder of(PreparedStatement statement, Cid cid) {
    return statement
        .boundStatementBuilder()
        .setInt("slot", slots.of(cid))
        .setByteBuffer("cid", ByteBuffer.wrap(cid.bytes()));
  }
}
