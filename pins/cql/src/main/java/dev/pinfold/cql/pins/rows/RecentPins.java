package dev.pinfold.cql.pins.rows;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// The newest states that this server has read or written of pins that changed in the last minute.
/// Each state was committed, but another server may have changed the pin since.
///
/// Thread-safe.
public final class RecentPins {

  private static final Duration KEPT = Duration.ofMinutes(1);
  private static final int ENTRY_BYTES = 256;

  private final LongSupplier micros;
  private final Cache<Cid, Stored> states =
      Caffeine.newBuilder()
          .maximumWeight(Runtime.getRuntime().maxMemory() / 32)
          .weigher((Cid _, Stored stored) -> bytes(stored))
          .expireAfterWrite(KEPT)
          .build();

  /// Creates an empty cache that uses the clock of the change numbers.
  public RecentPins(LongSupplier micros) {
    this.micros = micros;
  }

  static int bytes(Stored stored) {
    Pin pin = stored.pin();
    return ENTRY_BYTES + (pin == null ? 0 : Math.toIntExact(pin.heapBytes()));
  }

  /// Records a committed state.
  public void add(Cid cid, Stored stored) {
    if (micros.getAsLong() - stored.number() < TimeUnit.MICROSECONDS.convert(KEPT)) {
      states
          .asMap()
          .merge(cid, stored, (one, other) -> one.number() > other.number() ? one : other);
    }
  }

  /// Returns the newest known state, or [Stored#NOTHING].
  public Stored get(Cid cid) {
    return Objects.requireNonNullElse(states.getIfPresent(cid), Stored.NOTHING);
  }
}
