package dev.pinfold.http.error;

import java.util.StringJoiner;

/// Formats a failure as one line, for error formats that have no field for details.
public final class ErrorText {

  private ErrorText() {}

  public static String sentence(Failure failure, String requestId) {
    if (failure.isDefect()) {
      return failure.message() + " (request_id=" + requestId + ")";
    }
    if (failure.details().isEmpty()) {
      return failure.message();
    }
    StringJoiner details = new StringJoiner(", ", " (", ")");
    failure.details().forEach((key, value) -> details.add(key + "=" + value));
    return failure.message() + details;
  }
}
