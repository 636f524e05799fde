package dev.pinfold.pins.service;

import dev.pinfold.model.Cid;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Operation;
import org.jspecify.annotations.Nullable;

/// The unpin parameters with which an owner removes a request.
///
/// @param id the request's id; null for the owner's keyed request on the CID
/// @param operation the idempotency key, or null if the client gave none
/// @param expectedVersion the version that the request must have; null skips the check
public record Withdrawal(
    Cid cid,
    @Nullable RequestId id,
    @Nullable Operation operation,
    @Nullable Long expectedVersion) {

  /// Of the owner's keyed request, at any version.
  public static Withdrawal of(Cid cid) {
    return new Withdrawal(cid, null, null, null);
  }

  /// Of one request, at any version.
  public static Withdrawal of(Cid cid, RequestId id) {
    return new Withdrawal(cid, id, null, null);
  }

  /// The same as an operation.
  public Withdrawal as(@Nullable Operation other) {
    return new Withdrawal(cid, id, other, expectedVersion);
  }
}
