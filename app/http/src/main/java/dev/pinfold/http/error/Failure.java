package dev.pinfold.http.error;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.http.transport.Header;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// An error response, before an [ErrorShape] formats its body.
///
/// Handlers throw one when they need an exact status and message. All other code throws a
/// [dev.pinfold.base.ProblemException], whose kind determines the status.
///
/// ```java
/// throw Failure.of(404, "not_found", "pin is not part of the pinset").raise();
/// ```
///
/// @param status 400 or above
/// @param code a stable name in lower snake case
/// @param message a human-readable sentence
/// @param details the values that the message refers to, in order
/// @param headers additional response headers
public record Failure(
    int status, String code, String message, Map<String, Object> details, List<Header> headers) {

  /// @throws IllegalArgumentException if the status is not an error status
  public Failure {
    if (status < 400 || status > 599) {
      throw new IllegalArgumentException("Not an error status: " + status);
    }
    Objects.requireNonNull(code, "code");
    Objects.requireNonNull(message, "message");
    details = Collections.unmodifiableMap(new LinkedHashMap<>(details));
    headers = List.copyOf(headers);
  }

  /// A failure without details.
  public static Failure of(int status, String code, String message) {
    return new Failure(status, code, message, Map.of(), List.of());
  }

  /// Returns the failure for an internal error.
  public static Failure defect() {
    return of(500, ErrorCodes.INTERNAL_ERROR, "internal error");
  }

  /// Returns the failure for a request body that timed out.
  public static Failure bodyTooSlow() {
    return of(408, ErrorCodes.BODY_TOO_SLOW, "Timed out reading the request body.")
        .header("Connection", "close");
  }

  /// Returns whether this is an internal error. Status 500 does not imply that, because IPFS
  /// Cluster also uses it for client errors.
  boolean isDefect() {
    return code.equals(ErrorCodes.INTERNAL_ERROR);
  }

  /// Converts a problem. Retryable problems get a `Retry-After` header.
  public static Failure of(Problem problem, int status) {
    Failure failure =
        new Failure(status, problem.code(), problem.message(), problem.details(), List.of());
    return switch (problem.kind()) {
      case BUSY, UNAVAILABLE -> failure.header("Retry-After", "1");
      case INVALID, NOT_FOUND, CONFLICT, LIMIT, CORRUPT, CANCELLED, INTERNAL -> failure;
    };
  }

  /// This failure with one more header.
  public Failure header(String name, String value) {
    List<Header> extended = new ArrayList<>(headers);
    extended.add(new Header(name, value));
    return new Failure(status, code, message, details, extended);
  }

  /// This failure with one more detail, placed last.
  public Failure with(String key, Object value) {
    Map<String, Object> extended = new LinkedHashMap<>(details);
    extended.remove(key);
    extended.put(key, value);
    return new Failure(status, code, message, extended, headers);
  }

  /// Returns an exception to throw for this failure.
  public FailureException raise() {
    return new FailureException(this);
  }
}
