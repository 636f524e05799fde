package dev.pinfold.pins.requests;

import dev.pinfold.model.Cid;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Outcome;
import org.jspecify.annotations.Nullable;

/// Creates requests whose IDs the caller has stored in advance, so that any server can finish the
/// work after a crash. It is an interface to keep these operations out of the public Java API.
public interface PresetRequests {

  /// Returns the time for the ID of an owner's next request.
  long nextMillis(int owner);

  /// Checks the options of a request without creating it.
  ///
  /// @throws dev.pinfold.base.ProblemException the reason for which it would be rejected
  void check(int owner, PinSpec spec);

  /// Checks that the current actor may use the storage class of a request with these options.
  ///
  /// @throws dev.pinfold.base.ProblemException `class_not_allowed`
  void checkActor(int owner, PinSpec spec);

  /// Retains the root of `holder` for a request that need not exist yet. The retention ends at once
  /// unless the successor exists or a tracked name needs it.
  void retain(PinRequest holder, Cid cid, RequestId successor);

  /// Sets the time of a request to now, as pinning its CID again does.
  ///
  /// @throws dev.pinfold.base.ProblemException `version_conflict` if it has changed since it was
  /// read
  void renew(PinRequest request);

  /// Creates an unkeyed request at most once, and completes the replacement of another one.
  ///
  /// @param replaced the request to replace, or null
  /// @param near a CID whose peers the new pin prefers, or null
  /// @return [Outcome.Refused] only if nothing has changed
  Outcome create(
      RequestId id, Cid cid, PinSpec spec, @Nullable RequestId replaced, @Nullable Cid near);
}
