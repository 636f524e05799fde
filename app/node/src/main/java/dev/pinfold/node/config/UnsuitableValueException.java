package dev.pinfold.node.config;

import java.io.Serial;

/// Reports an invalid configuration value. It never leaves this package.
final class UnsuitableValueException extends RuntimeException {

  @Serial private static final long serialVersionUID = 1L;

  private final String wrong;

  UnsuitableValueException(String wrong) {
    super(wrong, null, false, false);
    this.wrong = wrong;
  }

  /// Returns the description of the error.
  String wrong() {
    return wrong;
  }
}
