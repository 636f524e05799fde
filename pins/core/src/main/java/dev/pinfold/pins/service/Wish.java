package dev.pinfold.pins.service;

import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.pins.Operation;
import org.jspecify.annotations.Nullable;

/// The pin parameters with which an owner creates or updates a request.
///
/// @param keyed true to update the owner's existing keyed request on the CID, as the cluster API
///     does; false to always create a new request
/// @param operation the idempotency key, or null if the client gave none
/// @param expectedVersion the version that the existing request must have; null skips the check
public record Wish(
    Cid cid,
    PinSpec spec,
    boolean keyed,
    @Nullable Operation operation,
    @Nullable Long expectedVersion) {

  /// Without an operation, for any version.
  public static Wish of(Cid cid, PinSpec spec, boolean keyed) {
    return new Wish(cid, spec, keyed, null, null);
  }

  /// The same as an operation.
  public Wish as(@Nullable Operation other) {
    return new Wish(cid, spec, keyed, other, expectedVersion);
  }
}
