package dev.pinfold.cql.pins.rows;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.SipHash;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.Decision;
import dev.pinfold.model.Cid;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Maps CIDs to partitions by the first 24 bits of a keyed hash. The key is generated once per
/// database, so clients cannot craft CIDs that all fall into one partition.
public final class Slots {

  /// Number of bits of a slot.
  public static final int BITS = 24;

  private static final String KEY = "slots";
  private static final int KEY_BYTES = 16;

  private static final String CLAIM = "INSERT INTO facts (name, value) VALUES (?, ?) IF NOT EXISTS";
  private static final String READ = "SELECT value FROM facts WHERE name = ?";

  /// The width of an eighth of all tokens: pins are looked at behind the beginning of each.
  private static final long EIGHTH = 1L << 61;

  private static final String SOME =
      "SELECT slot, cid, part FROM pins WHERE token(slot) > ? PER PARTITION LIMIT 1 LIMIT 8";

  private final long k0;
  private final long k1;
  private final boolean isNew;

  Slots(long k0, long k1) {
    this(k0, k1, false);
  }

  private Slots(long k0, long k1, boolean isNew) {
    this.k0 = k0;
    this.k1 = k1;
    this.isNew = isNew;
  }

  /// Reads the key of the database, or draws it on the first use.
  ///
  /// @throws ProblemException `store_unavailable` and the like
  public static Slots open(Cql cql) {
    byte[] drawn = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(drawn);
    ByteBuffer key = fact(cql, KEY, ByteBuffer.wrap(drawn));
    boolean isNew = key.equals(ByteBuffer.wrap(drawn));
    return new Slots(key.getLong(), key.getLong(), isNew);
  }

  /// Looks whether some pins, from all over the table, are in the partitions where the present key
  /// has them. They are not if the key is not the one that they were written with: a backup was
  /// loaded after a server had drawn one. Writes nothing.
  ///
  /// @return a CID that would not be found; null if all would
  public static @Nullable Cid misplaced(Cql cql) {
    Row row = cql.serial(cql.prepare(READ).bind(KEY));
    ByteBuffer key = row == null ? null : row.getByteBuffer("value");
    Slots slots = key == null ? null : new Slots(key.getLong(), key.getLong());
    List<BoundStatement> reads = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      reads.add(cql.prepare(SOME).bind(Long.MIN_VALUE + i * EIGHTH));
    }
    for (List<Row> some : cql.all(reads)) {
      for (Row pin : some) {
        Cid cid = PinRows.cid(pin);
        // The other parts expire, and the consistency check does not move them.
        if (pin.getByte("part") <= PinRows.REQUEST
            && (slots == null || slots.of(cid) != pin.getInt("slot"))) {
          return cid;
        }
      }
    }
    return null;
  }

  /// Whether the key was drawn just now, so that the database has had no pins before.
  public boolean isNew() {
    return isNew;
  }

  /// Reads a constant of the database, or sets it to `value` on the first use.
  public static ByteBuffer fact(Cql cql, String name, ByteBuffer value) {
    Decision decision = cql.decide(cql.prepare(CLAIM).bind(name, value));
    if (decision instanceof Decision.Applied) {
      return value;
    }
    // Serial: a decision may be unknown to some replicas.
    Row row = cql.serial(cql.prepare(READ).bind(name));
    ByteBuffer found = row == null ? null : row.getByteBuffer("value");
    if (found == null) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.UNAVAILABLE,
                  ErrorCodes.STORE_FACT_UNCLEAR,
                  "Could not read or initialize a value in the facts table; retry.")
              .with("fact", name));
    }
    return found;
  }

  /// The slot of a CID, from 0 to 2^24 - 1.
  public int of(Cid cid) {
    byte[] bytes = cid.bytes();
    return (int) (SipHash.hash(k0, k1, bytes, 0, bytes.length) >>> (Long.SIZE - BITS));
  }
}
