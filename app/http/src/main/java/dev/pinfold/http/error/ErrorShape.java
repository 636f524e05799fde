package dev.pinfold.http.error;

import dev.pinfold.base.Problem;

/// The error format of an API: the status for each kind of problem, and the response body.
public interface ErrorShape {

  /// Returns the HTTP status for a kind of problem.
  default int status(Problem.Kind kind) {
    return switch (kind) {
      case INVALID -> 400;
      case LIMIT -> 403;
      case NOT_FOUND -> 404;
      case CONFLICT -> 409;
      case CORRUPT, INTERNAL -> 500;
      case BUSY, UNAVAILABLE -> 503;
      case CANCELLED -> 504;
    };
  }

  /// The content type of [#body].
  String contentType();

  /// Returns the response body.
  /// @param requestId included for internal errors, so that the log entry can be found
  byte[] body(Failure failure, String requestId);

  /// `{"code":404,"message":"..."}`
  static ErrorShape cluster() {
    return new ClusterErrors();
  }

  /// `{"Message":"...","Code":0,"Type":"error"}`
  static ErrorShape kubo() {
    return new KuboErrors();
  }

  /// `{"error":{"reason":"NOT_FOUND","details":"..."}}`
  static ErrorShape pinningService() {
    return new PinningServiceErrors();
  }

  /// Problem details of RFC 9457, with `code` and `details` added.
  static ErrorShape problemDetails() {
    return new ProblemDetails();
  }
}
