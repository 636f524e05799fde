package dev.pinfold.http.error;

import java.io.Serial;

/// Propagates a [Failure] to the code that sends the response. It is expected, so it has no stack
/// trace.
public final class FailureException extends RuntimeException {

  @Serial private static final long serialVersionUID = 1L;

  private final transient Failure failure;

  FailureException(Failure failure) {
    super(failure.status() + " " + failure.code() + ": " + failure.message(), null, false, false);
    this.failure = failure;
  }

  /// Returns the failure to send.
  public Failure failure() {
    return failure;
  }
}
