package dev.pinfold.pins.service;

import dev.pinfold.base.Problem;
import dev.pinfold.model.Charges;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.quotas.Quotas;
import dev.pinfold.pins.quotas.Reservations;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Predicts which of one owner's keyed requests the quotas and the content filter would reject,
/// assuming that the requests before them were stored. It stores nothing.
///
/// Thread-safe.
public final class AdmissionPreview {

  /// Limits memory. A repetition of a CID that is not remembered counts as a new request.
  private static final int REMEMBERED_MAX = 100_000;

  private final PinStore store;
  private final Quotas quotas;
  private final Reservations reservations;
  private final ByteQuotas byteQuotas;
  private final @Nullable ContentFilter filter;
  private final Set<Cid> added = new HashSet<>();
  private long requests;
  private long bytes;

  AdmissionPreview(
      PinStore store,
      Quotas quotas,
      Reservations reservations,
      ByteQuotas byteQuotas,
      @Nullable ContentFilter filter) {
    this.store = store;
    this.byteQuotas = byteQuotas;
    this.quotas = quotas;
    this.reservations = reservations;
    this.filter = filter;
  }

  /// The prediction for one request.
  ///
  /// @param isNew false if the owner has a keyed request for the CID, or would have one by now
  /// @param rejection null if the request would be accepted
  public record Verdict(boolean isNew, @Nullable Problem rejection) {}

  /// Predicts the next request.
  ///
  /// @param owner null if the owner does not exist yet, and so has no quota
  /// @param exists whether the owner has a keyed request for the CID in the store
  public synchronized Verdict want(@Nullable Owner owner, Cid cid, boolean exists) {
    boolean isNew = !exists && !added.contains(cid);
    Problem rejection = filter == null ? null : filter.rejection(cid);
    if (isNew && rejection == null && owner != null) {
      rejection = overPinQuota(owner);
      rejection = rejection == null ? addBytes(owner, cid) : rejection;
    }
    if (isNew && rejection == null) {
      requests++;
      if (added.size() < REMEMBERED_MAX) {
        added.add(cid);
      }
    }
    return new Verdict(isNew, rejection);
  }

  /// Records that one of the owner's requests would be removed.
  public synchronized void release() {
    requests--;
  }

  private @Nullable Problem overPinQuota(Owner owner) {
    long max = owner.quota().pinsMax();
    long used = max == 0 ? 0 : quotas.used(owner.number()) + requests;
    return max > 0 && used >= max
        ? owner.pinQuotaExceeded(used, reservations.of(owner.number()))
        : null;
  }

  /// Counts the known size of a CID against the owner's byte quota, or returns why it does not fit.
  private @Nullable Problem addBytes(Owner owner, Cid cid) {
    long max = byteQuotas.max(owner);
    if (max == 0) {
      return null;
    }
    Pin pin = store.pin(cid);
    if (pin != null && Charges.covers(pin, owner.number(), pin.mode())) {
      return null;
    }
    long size = pin == null ? 0 : pin.size() - Charges.of(pin, owner.number());
    long used = store.usage().of(owner.number()).bytes() + bytes;
    if (Math.max(1, size) > max - used - reservations.bytes(owner.number())) {
      return byteQuotas.exceeded(owner, used, size);
    }
    bytes += size;
    return null;
  }
}
