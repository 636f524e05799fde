package dev.pinfold.http.form;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;

/// The error for an upload that can never be accepted because of its size.
public final class UploadLimit {
  private UploadLimit() {}

  /// Returns the problem `upload_too_large`.
  ///
  /// @param limit the unit and the subject, such as "bytes in a file name"
  public static ProblemException exceeded(String limit, long allowed) {
    return new ProblemException(
        Problem.of(Problem.Kind.INVALID, ErrorCodes.UPLOAD_TOO_LARGE, "The upload exceeds a limit.")
            .with("limit", limit)
            .with("allowed", allowed));
  }
}
