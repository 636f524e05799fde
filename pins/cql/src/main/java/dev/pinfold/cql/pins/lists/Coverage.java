package dev.pinfold.cql.pins.lists;

import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.cql.session.Cql;
import java.nio.ByteBuffer;
import java.time.Duration;

/// Tracks whether the tag and priority lists are complete. In a keyspace that predates them, a
/// request is added only when it next changes, or by a full check with repair.
///
/// Safe for use by many threads.
public final class Coverage {

  private static final String FACT = "lists";
  private static final byte PARTIAL = 0;
  private static final byte WHOLE = 1;

  private static final String COMPLETE = "UPDATE facts SET value = ? WHERE name = ? IF value = ?";

  /// How long it may take until a node learns of a repair.
  private static final Duration LOOK_EVERY = Duration.ofMinutes(1);

  private final Cql cql;
  private volatile boolean whole;
  private volatile long lookedNanos;

  /// @param isNew whether the keyspace has had no pins before
  public Coverage(Cql cql, boolean isNew) {
    this.cql = cql;
    look(isNew ? WHOLE : PARTIAL);
  }

  private void look(byte otherwise) {
    whole = Slots.fact(cql, FACT, value(otherwise)).equals(value(WHOLE));
    lookedNanos = System.nanoTime();
  }

  private static ByteBuffer value(byte number) {
    return ByteBuffer.wrap(new byte[] {number});
  }

  /// Whether no request is missing in them.
  public boolean isWhole() {
    if (!whole && System.nanoTime() - lookedNanos > LOOK_EVERY.toNanos()) {
      look(PARTIAL);
    }
    return whole;
  }

  /// Records that all pins have their entries.
  public void complete() {
    if (!whole) {
      cql.decide(cql.prepare(COMPLETE).bind(value(WHOLE), FACT, value(PARTIAL)));
      look(PARTIAL);
    }
  }
}
