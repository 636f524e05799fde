package dev.pinfold.http.uploads;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.error.FailureException;
import dev.pinfold.http.form.UploadLimit;
import dev.pinfold.model.Cid;

/// The errors that several steps of signed and resumable uploads share.
final class UploadErrors {
  private UploadErrors() {}

  static FailureException notFound() {
    return Failure.of(
            404,
            ErrorCodes.UPLOAD_NOT_FOUND,
            "No upload has this URL. The URL was altered, or the upload has expired or was"
                + " terminated. Start a new upload.")
        .raise();
  }

  static FailureException expired() {
    return Failure.of(
            410, ErrorCodes.UPLOAD_EXPIRED, "The upload URL has expired. Start a new upload.")
        .raise();
  }

  static FailureException revoked() {
    return Failure.of(
            410,
            ErrorCodes.UPLOAD_EXPIRED,
            "The token that created the upload URL is no longer valid. Start a new upload.")
        .raise();
  }

  static FailureException unpinned(Cid root) {
    return Failure.of(
            410,
            ErrorCodes.UPLOAD_UNPINNED,
            "The pin of the upload has been removed. To pin the content again, start a new upload.")
        .with("cid", root.toString())
        .raise();
  }

  static FailureException used() {
    return Failure.of(
            410,
            ErrorCodes.UPLOAD_URL_USED,
            "The signed URL has already been used for an upload. Request a new URL.")
        .raise();
  }

  static FailureException tooLarge(String limit, long allowed) {
    return Failure.of(UploadLimit.exceeded(limit, allowed).problem(), 413).raise();
  }

  static FailureException tooMany(String limit, int allowed) {
    return Failure.of(
            429,
            ErrorCodes.TOO_MANY_UPLOADS,
            "The owner has too many unfinished uploads or unused upload URLs. Finish or terminate"
                + " some, or wait until they expire.")
        .with("limit", limit)
        .with("allowed", allowed)
        .raise();
  }

  static FailureException wrongOffset(long current) {
    return Failure.of(
            409,
            ErrorCodes.UPLOAD_OFFSET_MISMATCH,
            "Upload-Offset is not the current offset, or a later request has continued the upload."
                + " Send HEAD, and resume from the offset that it returns.")
        .with("offset", current)
        .raise();
  }

  /// Returns the response to a request that must be repeated later.
  static FailureException pending(String reason) {
    return Failure.of(
            503, ErrorCodes.UPLOAD_PENDING, "The upload cannot continue yet. Retry later.")
        .with("reason", reason)
        .header("Retry-After", "2")
        .raise();
  }

  static FailureException invalidHeader(String name, String allowed) {
    return Failure.of(400, ErrorCodes.INVALID_HEADER, "A header is missing or invalid.")
        .with("header", name)
        .with("allowed", allowed)
        .raise();
  }
}
