package dev.pinfold.verify.explore;

/// Thrown when a model exceeds its state limit.
public final class TooManyStates extends RuntimeException {

  private static final long serialVersionUID = 1;

  TooManyStates(int limit) {
    super("more than " + limit + " states");
  }
}
