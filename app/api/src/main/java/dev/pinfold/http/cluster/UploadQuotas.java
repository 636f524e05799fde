package dev.pinfold.http.cluster;

import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.service.ByteQuotas;
import dev.pinfold.pins.service.Owner;
import java.util.HashMap;
import java.util.Map;

/// Stops an upload as soon as its content exceeds the owner's byte quota. Concurrent uploads of an
/// owner on this server share the remaining quota. The pin service makes the final decision.
///
/// Thread-safe.
final class UploadQuotas {

  /// A long upload reads the remaining quota again after this many bytes.
  private static final long REFRESH_BYTES = 16 << 20;

  private final ByteQuotas byteQuotas;

  /// The bytes reserved by running uploads, by owner number. Synchronize on the map.
  private final Map<Integer, Long> reserved = new HashMap<>();

  UploadQuotas(ByteQuotas byteQuotas) {
    this.byteQuotas = byteQuotas;
  }

  boolean isLimited(Owner owner) {
    return byteQuotas.max(owner) > 0;
  }

  /// Returns an empty reservation, which the caller must close.
  ///
  /// @param prepaid the bytes of the upload's stored reservation, which other uploads already count
  /// @throws ProblemException `quota_exceeded` if the quota is used up
  Reservation admit(Owner owner, long prepaid) {
    Reservation reservation = new Reservation(owner, prepaid);
    if (reservation.remaining == 0) {
      throw new ProblemException(byteQuotas.reject(owner, 0));
    }
    return reservation;
  }

  /// The part of a quota that one upload uses. Not thread-safe.
  final class Reservation implements AutoCloseable {
    private final Owner owner;
    private final long prepaid;
    private long remaining;
    private long refreshed;
    private long own;

    private Reservation(Owner owner, long prepaid) {
      this.prepaid = prepaid;
      this.owner = owner;
      this.remaining = byteQuotas.remaining(owner);
    }

    /// Grows the reservation to at least this size.
    ///
    /// @throws ProblemException `quota_exceeded`
    void growTo(long bytes) {
      if (bytes - refreshed >= REFRESH_BYTES) {
        refreshed = bytes;
        remaining = byteQuotas.remaining(owner);
      }
      long extra = bytes - prepaid;
      if (extra <= own || remaining == ByteQuotas.UNLIMITED) {
        return;
      }
      synchronized (reserved) {
        if (extra - own <= remaining - prepaid - reserved.getOrDefault(owner.number(), 0L)) {
          reserved.merge(owner.number(), extra - own, Long::sum);
          own = extra;
          return;
        }
        // Release at once, so that competing uploads do not all fail.
        close();
      }
      throw new ProblemException(byteQuotas.reject(owner, bytes));
    }

    @Override
    public void close() {
      synchronized (reserved) {
        reserved.computeIfPresent(owner.number(), (_, all) -> all == own ? null : all - own);
        own = 0;
      }
    }
  }
}
