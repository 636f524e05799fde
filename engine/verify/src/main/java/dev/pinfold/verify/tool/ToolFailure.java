package dev.pinfold.verify.tool;

/// Thrown when a checker cannot be run or its output cannot be parsed, so there is no verdict.
public final class ToolFailure extends RuntimeException {

  private static final long serialVersionUID = 1;

  public ToolFailure(String message) {
    super(message);
  }

  public ToolFailure(String message, Throwable cause) {
    super(message, cause);
  }
}
