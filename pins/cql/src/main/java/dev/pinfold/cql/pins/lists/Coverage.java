package dev.pinfold.cql.pins.lists;

import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.cql.session.Cql;
import java.nio.ByteBuffer;
import java.time.Duration;

/// Tracks whether secondary data that a later version introduced is complete. In a keyspace that
/// predates the data, only a full check with repair completes it.
///
/// Safe for use by many threads.
public final class Coverage {

  /// The tag and priority lists.
  public static final String LISTS = "lists";

  /// The counters of stored bytes.
  public static final String USAGE = "usage";

  /// The [PlacementIndex].
  public static final String PLACEMENTS = "placements";

  private static final byte PARTIAL = 0;
  private static final byte WHOLE = 1;

  private static final String COMPLETE = "UPDATE facts SET value = ? WHERE name = ? IF value = ?";

  /// How long it may take until a node learns of a repair.
  private static final Duration LOOK_EVERY = Duration.ofMinutes(1);

  private final Cql cql;
  private final String fact;
  private volatile boolean whole;
  private volatile long lookedNanos;

  /// @param fact [#LISTS], [#USAGE] or [#PLACEMENTS]
  /// @param isNew whether the keyspace has had no pins before
  public Coverage(Cql cql, String fact, boolean isNew) {
    this.fact = fact;
    this.cql = cql;
    look(isNew ? WHOLE : PARTIAL);
  }

  private void look(byte otherwise) {
    whole = Slots.fact(cql, fact, value(otherwise)).equals(value(WHOLE));
    lookedNanos = System.nanoTime();
  }

  private static ByteBuffer value(byte number) {
    return ByteBuffer.wrap(new byte[] {number});
  }

  /// Returns whether the data covers all pins.
  public boolean isWhole() {
    if (!whole && System.nanoTime() - lookedNanos > LOOK_EVERY.toNanos()) {
      look(PARTIAL);
    }
    return whole;
  }

  /// Records that the data covers all pins.
  public void complete() {
    if (!whole) {
      cql.decide(cql.prepare(COMPLETE).bind(value(WHOLE), fact, value(PARTIAL)));
      look(PARTIAL);
    }
  }
}
