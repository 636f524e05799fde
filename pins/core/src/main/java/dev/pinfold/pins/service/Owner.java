package dev.pinfold.pins.service;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.pins.quotas.Reservations;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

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
  Problem pinQuotaExceeded(long used, List<Reservations.Entry> uploads) {
    return withReservations(
        Problem.of(
                Problem.Kind.LIMIT,
                ErrorCodes.QUOTA_EXCEEDED,
                "the owner's pin quota is used up; remove pins or raise the quota")
            .with("owner", name)
            .with("used", used)
            .with("allowed", quota.pinsMax()),
        uploads);
  }

  /// Names the uploads that have reserved part of an exceeded quota.
  static Problem withReservations(Problem exceeded, List<Reservations.Entry> uploads) {
    if (uploads.isEmpty()) {
      return exceeded;
    }
    return new Problem(
            exceeded.code(),
            exceeded.kind(),
            exceeded.message() + ", or cancel unfinished uploads, which `pinfold upload ls` lists",
            exceeded.details())
        .with("reserved_bytes", Reservations.sum(uploads))
        .with("unfinished_uploads", uploads.size())
        .with(
            "largest_upload",
            Collections.max(uploads, Comparator.comparingLong(Reservations.Entry::bytes)).id());
  }

  public Owner with(Quota limits, boolean isSuspended) {
    return new Owner(number, name, limits, isSuspended, leaving, created);
  }
}
