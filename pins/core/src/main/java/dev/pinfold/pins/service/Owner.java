package dev.pinfold.pins.service;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.time.Instant;

/// A tenant.
///
/// @param number identifies the owner in request ids; never reused
/// @param name a unique name of 1 to 64 letters, digits, `.`, `_`, `-` or `@`
/// @param suspended whether the owner is read-only
/// @param leaving whether [Departures] is removing the owner
public record Owner(
    int number, String name, Quota quota, boolean suspended, boolean leaving, Instant created) {

  /// Checks that the owner is not suspended, and stays.
  ///
  /// @throws ProblemException `owner_suspended`, `owner_leaving`
  public void checkMayWrite() {
    checkStays();
    if (suspended) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.OWNER_SUSPENDED,
                  "the owner is suspended and has read-only access")
              .with("owner", name));
    }
  }

  /// Checks that the owner is not being removed.
  ///
  /// @throws ProblemException `owner_leaving`
  void checkStays() {
    if (leaving) {
      throw new ProblemException(
          Problem.of(Problem.Kind.CONFLICT, ErrorCodes.OWNER_LEAVING, "the owner is being removed")
              .with("owner", name));
    }
  }

  /// Returns the rejection of a request that exceeds the pin quota.
  Problem pinQuotaExceeded(long used) {
    return Problem.of(
            Problem.Kind.LIMIT,
            ErrorCodes.QUOTA_EXCEEDED,
            "the owner's pin quota is used up; remove pins or raise the quota")
        .with("owner", name)
        .with("used", used)
        .with("allowed", quota.pinsMax());
  }
}
