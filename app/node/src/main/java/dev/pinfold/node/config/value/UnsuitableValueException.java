package dev.pinfold.node.config.value;

import java.io.Serial;

/// Reports an invalid configuration value. It never leaves this package.
public final class UnsuitableValueException extends RuntimeException {

  @Serial private static final long serialVersionUID = 1L;

  private final String wrong;

  public UnsuitableValueException(String wrong) {
    super(wrong, null, false, false);
    this.wrong = wrong;
  }

  /// Returns the description of the error.
  public String wrong() {
    return wrong;
  }
}
