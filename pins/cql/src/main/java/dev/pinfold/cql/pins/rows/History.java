package dev.pinfold.cql.pins.rows;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.cql.pins.rows.PinRows.RowKey;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Cid;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads the earlier states of recently changed pins.
public final class History {

  private final Cql cql;
  private final PinRows rows;
  private final Slots slots;
  private final PreparedStatement next;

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

  /// The state of a pin before its first change after `number`; null if there was none since, or if
  /// it has expired.
  public @Nullable Stored beforeNext(Cid cid, long number) {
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
        return PinRows.stored(cid, row);
      }
      ByteBuffer key = Objects.requireNonNull(row.getByteBuffer("key"));
      behind = key.getLong(key.position());
    }
  }

  /// The state of a pin before the change with that number; null if it has expired.
  public @Nullable Stored before(Cid cid, long number) {
    Row row = cql.serial(rows.read(cid, List.of(RowKey.before(number))));
    return row == null || row.getLong("version") == PinRows.VOID ? null : PinRows.stored(cid, row);
  }

  /// The present state of a pin, after settling changes in progress.
  public Stored now(Cid cid) {
    Row row = cql.serial(rows.read(cid, List.of(RowKey.OF_PIN)));
    return row == null ? Stored.NOTHING : PinRows.stored(cid, row);
  }

  private static ByteBuffer key(long number) {
    return RowKey.before(number).key();
  }
}
