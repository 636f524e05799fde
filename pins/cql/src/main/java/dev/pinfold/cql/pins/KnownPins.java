package dev.pinfold.cql.pins;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinfold.cql.pins.rows.Stored;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import org.jspecify.annotations.Nullable;

/// A cache of the pins that this node changed last, which saves the read before the next change.
///
/// A cached pin may be stale, so it is never returned to a client. A change based on it is
/// conditional on its version. Any response without such a condition is based on a read.
///
/// A failed conditional write costs several times as much as a read. The cache is therefore used
/// only while nearly all recent entries proved current, as measured by reads that happen anyway. If
/// other nodes change the same pins, this node bypasses the cache.
///
/// By the same rule, a request for an uncached CID assumes that it has no pin yet.
///
/// Safe for use by many threads.
final class KnownPins {

  /// Approximate memory of the cache.
  private static final long BYTES_MAX = 64L << 20;

  /// Pins with a larger row are not cached.
  private static final int PIN_BYTES_MAX = 64 << 10;

  /// Fixed overhead of an object, on top of its encoded size.
  private static final int PIN_BYTES = 512;

  private static final int TIMES_ENCODED = 3;

  /// The memory of a request in a page, which the encoded size of its pin omits.
  private static final int PAGED_REQUEST_BYTES = 128;

  /// Number of recent results in the hit rate.
  private static final int REMEMBERED = 64;

  /// A read costs about an eighth of a lost decision: below seven of eight, guessing costs more
  /// than it saves.
  private static final double RIGHT_MIN = 0.95;

  private record Known(Stored stored, int bytes) {}

  private final Cache<Cid, Known> pins =
      Caffeine.newBuilder()
          .maximumWeight(BYTES_MAX)
          .weigher((Cid _, Known known) -> known.bytes())
          .build();

  private final double rightMin;

  /// Share of recent entries that were right, as a moving average.
  @GuardedBy("this")
  private double right;

  /// Share of recent requests whose CID had no row, as a moving average.
  @GuardedBy("this")
  private double absent;

  private KnownPins(double rightMin) {
    this.rightMin = rightMin;
  }

  /// Guesses only while it pays.
  static KnownPins careful() {
    return new KnownPins(RIGHT_MIN);
  }

  /// Guesses always, whatever the hit rate.
  static KnownPins bold() {
    return new KnownPins(0);
  }

  /// The probable state of a pin; null if it must be read.
  @Nullable Stored guess(Cid cid) {
    Known known = isTrusted() ? pins.getIfPresent(cid) : null;
    return known == null ? null : known.stored();
  }

  /// Returns whether a request for this CID probably creates its pin.
  synchronized boolean isProbablyNew(Cid cid) {
    return absent >= RIGHT_MIN && pins.getIfPresent(cid) == null;
  }

  /// Records whether a request found that its CID had no row.
  synchronized void requested(boolean isNew) {
    absent += ((isNew ? 1 : 0) - absent) / REMEMBERED;
  }

  private synchronized boolean isTrusted() {
    return right >= rightMin;
  }

  /// Records an applied change.
  ///
  /// @param guessed whether it was based on a guess
  /// @param encoded size of the pin in bytes
  void applied(Cid cid, Stored after, boolean guessed, long encoded) {
    if (guessed) {
      note(true);
    }
    long bytes = PIN_BYTES + TIMES_ENCODED * encoded;
    // A number is given out once, so it identifies one state of the pin. The version of a pin
    // imported from another store was given out there.
    if (after.version() == after.number() && bytes <= PIN_BYTES_MAX) {
      pins.put(cid, new Known(after, (int) bytes + pagedBytes(after.pin())));
    } else {
      pins.invalidate(cid);
    }
  }

  private static int pagedBytes(@Nullable Pin pin) {
    return pin == null
        ? 0
        : PAGED_REQUEST_BYTES * (pin.requests().size() - pin.requests().inline().size());
  }

  /// Records a change that was not applied, or has an unknown outcome.
  void overtaken(Cid cid, boolean guessed) {
    if (guessed) {
      note(false);
    }
    pins.invalidate(cid);
  }

  /// Records a pin that was read.
  void read(Cid cid, Stored stored) {
    Known known = pins.getIfPresent(cid);
    if (known != null) {
      boolean same = known.stored().version() == stored.version();
      note(same);
      if (!same) {
        pins.invalidate(cid);
      }
      assert !same || known.stored().equals(stored) : known.stored() + " is not " + stored;
    }
  }

  private synchronized void note(boolean was) {
    right += ((was ? 1 : 0) - right) / REMEMBERED;
  }

  /// The share of recent entries that were right, per mille.
  synchronized long rightPerMille() {
    return Math.round(1_000 * right);
  }

  long size() {
    return pins.estimatedSize();
  }
}
