package dev.pinfold.cql.pins.rows;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.cql.pins.rows.PinRows.RowKey;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.RequestPage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The former states of recently changed pins.
///
/// A change writes the former state to `pin_history`. Its conditional batch then inserts a *marker*
/// beside the pin, which proves that the change was applied and refers to that state. The marker
/// contains the state itself if there was no pin, or if a server of schema 1 was running.
public final class History {

  /// A partition of `pin_history` covers 2 to this power change numbers, which are microseconds.
  public static final int BUCKET_BITS = 20;

  /// The version of a marker that refers to writer 0. Further writers count downwards.
  private static final long REFERENCE = -2;

  private static final String WRITE =
      "INSERT INTO pin_history (writer, bucket, change, "
          + PinRows.ALL_COLUMNS
          + ") VALUES (:writer, :bucket, :change, :"
          + String.join(", :", Columns.NAMES)
          + ") USING TIMESTAMP :stamp";
  private static final String READ =
      "SELECT "
          + PinRows.ALL_COLUMNS
          + " FROM pin_history WHERE writer = ? AND bucket = ? AND change = ?";

  private final Cql cql;
  private final PinRows rows;
  private final Slots slots;
  private final PreparedStatement next;

  /// A former state never changes, and each follower of the feed asks for the same ones.
  private final Cache<Wanted, Stored> recent =
      Caffeine.newBuilder()
          .maximumWeight(Runtime.getRuntime().maxMemory() / 64)
          .weigher((Wanted _, Stored state) -> RecentPins.bytes(state))
          .expireAfterWrite(Duration.ofSeconds(30))
          .build();

  private record Wanted(Cid cid, long number) {}

  public History(Cql cql, PinRows rows, Slots slots) {
    this.cql = cql;
    this.rows = rows;
    this.slots = slots;
    this.next =
        cql.prepare(
            "SELECT part, key, "
                + PinRows.ALL_COLUMNS
                + " FROM pins WHERE slot = ? AND cid = ? AND part = "
                + PinRows.BEFORE
                + " AND key > ? LIMIT 1");
  }

  /// Returns the writes that keep the state before a change, including the pages that the change
  /// replaces. They must be durable before the decision.
  public List<BoundStatement> writes(int writer, long number, Stored before, @Nullable Pin after) {
    List<BoundStatement> writes = new ArrayList<>(rows.pages().retire(before.pin(), after, number));
    writes.add(write(writer, number, before));
    return writes;
  }

  private BoundStatement write(int writer, long number, Stored before) {
    return rows.setAll(cql.prepare(WRITE).boundStatementBuilder(), before.columns())
        .setInt("writer", writer)
        .setLong("bucket", number >> BUCKET_BITS)
        .setLong("change", number)
        .setLong("stamp", number)
        .build();
  }

  /// Returns the columns of a marker that refers to a writer's [#writes].
  public static Map<String, Object> reference(int writer) {
    return Map.of("version", REFERENCE - writer);
  }

  private @Nullable Stored state(Cid cid, Row marker) {
    long version = marker.getLong("version");
    long number = number(marker);
    Row row =
        version > REFERENCE
            ? marker
            : cql.one(
                cql.prepare(READ).bind((int) (REFERENCE - version), number >> BUCKET_BITS, number));
    if (row == null) {
      return null;
    }
    // Retired pages expire at about the same time as the last state that names them.
    List<RequestPage> pages = rows.pages().find(slots.of(cid), cid, PageRows.names(row));
    return pages == null ? null : PinRows.stored(cid, row, pages);
  }

  private static long number(Row marker) {
    ByteBuffer key = Objects.requireNonNull(marker.getByteBuffer("key"));
    return key.getLong(key.position());
  }

  /// The state of a pin before its first change after `number`; null if there was none since, or if
  /// it has expired.
  public @Nullable Stored beforeNext(Cid cid, long number) {
    Wanted wanted = new Wanted(cid, number);
    Stored state = recent.getIfPresent(wanted);
    if (state == null) {
      state = readBeforeNext(cid, number);
      if (state != null) {
        recent.put(wanted, state);
      }
    }
    return state;
  }

  private @Nullable Stored readBeforeNext(Cid cid, long number) {
    long behind = number;
    while (true) {
      BoundStatement statement =
          next.bind(slots.of(cid), ByteBuffer.wrap(cid.bytes()), key(behind));
      Row row = cql.one(statement);
      if (row == null) {
        // Serial: a change may be visible to a reader of the pin before a quorum has it. It is then
        // the only one, as the next change first completes it.
        row = cql.serial(statement);
      }
      if (row == null) {
        return null;
      }
      if (row.getLong("version") != PinRows.VOID) {
        return state(cid, row);
      }
      behind = number(row);
    }
  }

  /// The state of a pin before the change with that number; null if it has expired.
  public @Nullable Stored before(Cid cid, long number) {
    Row row = cql.serial(rows.read(cid, List.of(RowKey.before(number))));
    return row == null || row.getLong("version") == PinRows.VOID ? null : state(cid, row);
  }

  /// The present state of a pin, after settling changes in progress.
  public Stored now(Cid cid) {
    Row row = cql.serial(rows.read(cid, List.of(RowKey.OF_PIN)));
    return row == null ? Stored.NOTHING : rows.stored(cid, row);
  }

  private static ByteBuffer key(long number) {
    return RowKey.before(number).key();
  }
}
