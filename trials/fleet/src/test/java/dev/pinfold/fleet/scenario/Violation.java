package dev.pinfold.fleet.scenario;

/// A broken invariant.
public final class Violation extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /// The invariant that an exception in the product or in the simulation breaks.
  public static final String INTERNAL_ERROR = "internal-error";

  private final String invariant;

  public Violation(String invariant, String details) {
    super(invariant + ": " + details);
    this.invariant = invariant;
  }

  public Violation(Throwable cause) {
    super(INTERNAL_ERROR + ": " + cause, cause);
    this.invariant = INTERNAL_ERROR;
  }

  public String invariant() {
    return invariant;
  }
}
