package dev.pinfold.http.pinning;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Handler;
import dev.pinfold.http.error.ErrorShape;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.error.FailureException;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.model.Cid;
import java.util.List;

/// Builds the error responses of the Pinning Service API.
final class Refusals {

  /// Error format of this API.
  static final ErrorShape SHAPE = ErrorShape.pinningService();

  private static final int SHOWN_CHARS_MAX = 100;

  private Refusals() {}

  /// Wraps a handler so that problems specific to this API are mapped by [#of]. Others propagate to
  /// the caller, which also knows whether the client is still connected.
  static Handler refusing(Handler handler) {
    return exchange -> {
      try {
        handler.handle(exchange);
      } catch (ProblemException e) {
        throw hasOwnWords(e.problem()) ? of(e.problem()).raise() : e;
      }
    };
  }

  private static boolean hasOwnWords(Problem problem) {
    return problem.code().equals(ErrorCodes.QUOTA_EXCEEDED)
        || problem.code().equals(ErrorCodes.OWNER_SUSPENDED);
  }

  /// Maps a problem to this API's failure.
  static Failure of(Problem problem) {
    if (problem.kind().isDefect()) {
      return Failure.defect();
    }
    return switch (problem.code()) {
      // The specification's reason for an exceeded quota.
      case ErrorCodes.QUOTA_EXCEEDED ->
          new Failure(409, "insufficient_funds", problem.message(), problem.details(), List.of());
      case ErrorCodes.OWNER_SUSPENDED -> Failure.of(problem, 403);
      default -> Failure.of(problem, SHAPE.status(problem.kind()));
    };
  }

  /// An invalid parameter or header.
  static Failure parameter(String name, String found, String allowed) {
    return Failure.of(
            400, ErrorCodes.INVALID_PARAMETER, "A request parameter has an invalid value.")
        .with("parameter", name)
        .with("found", shown(found))
        .with("allowed", allowed);
  }

  /// An invalid value in a document.
  static ProblemException value(JsonValue value, String found, String allowed) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.INVALID_VALUE,
                "A JSON field has an invalid value.")
            .with("place", shown(value.place()))
            .with("found", shown(found))
            .with("allowed", allowed));
  }

  /// The request does not exist or belongs to another owner. The two cases look the same.
  static ProblemException unknownRequest(String id) {
    return new ProblemException(
        Problem.of(Problem.Kind.NOT_FOUND, ErrorCodes.REQUEST_NOT_FOUND, "Pin request not found.")
            .with("requestid", shown(id)));
  }

  /// The caller is authenticated, but its owner does not exist.
  static FailureException noOwner(String name) {
    return Failure.of(403, ErrorCodes.OWNER_UNKNOWN, "Owner not found.")
        .with("owner", name)
        .raise();
  }

  /// The owner has no request on a CID.
  static ProblemException unpinnedCid(Cid cid) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.NOT_FOUND,
                ErrorCodes.CID_NOT_PINNED,
                "No pin request exists for this CID.")
            .with("cid", shown(cid.toString())));
  }

  /// Truncates client input for use in a message.
  private static String shown(String text) {
    if (text.length() <= SHOWN_CHARS_MAX) {
      return text;
    }
    int end = text.offsetByCodePoints(0, text.codePointCount(0, SHOWN_CHARS_MAX));
    return text.substring(0, Math.min(end, SHOWN_CHARS_MAX)) + "…";
  }
}
