package dev.pinfold.pins.health;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.PinStore.PinPage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Divides a background visit of many pins into short bursts while clients write. On a small
/// machine, requests queue up for as long as such a visit occupies a core.
///
/// Not thread-safe.
public final class Throttle {

  private static final long BURST_NANOS = Duration.ofMillis(1).toNanos();
  private static final long REST_NANOS = 3 * BURST_NANOS;

  /// About as many pins as a store reads in one burst.
  private static final int BURST_PINS = 32;

  /// A list of pins whose page token is a CID.
  public interface Source {
    PinPage read(@Nullable Cid after, int max);
  }

  private final BooleanSupplier loaded;
  private long resumed = System.nanoTime();

  /// @param loaded returns whether clients are writing
  public Throttle(BooleanSupplier loaded) {
    this.loaded = loaded;
  }

  /// Rests if the current burst is over.
  public void pause() {
    if (loaded.getAsBoolean() && System.nanoTime() - resumed >= BURST_NANOS) {
      LockSupport.parkNanos(REST_NANOS);
      resumed = System.nanoTime();
    }
  }

  /// Reads one page of at most `max` pins.
  public PinPage read(Source source, @Nullable Cid after, int max) {
    if (!loaded.getAsBoolean()) {
      return source.read(after, max);
    }
    List<Pin> pins = new ArrayList<>();
    Cid position = after;
    for (int left = max; ; left -= BURST_PINS) {
      PinPage part = source.read(position, Math.min(left, BURST_PINS));
      pins.addAll(part.pins());
      String next = part.next();
      if (next == null || left <= BURST_PINS) {
        return new PinPage(pins, next);
      }
      position = Cid.parse(next);
      pause();
    }
  }
}
