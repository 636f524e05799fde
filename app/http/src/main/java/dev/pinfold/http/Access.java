package dev.pinfold.http;

import dev.pinfold.http.auth.Right;

/// The callers that a route accepts. Only the `OWNER_` levels accept a confined principal, and
/// their handlers must restrict it to its own data.
public enum Access {
  /// Anyone, without authentication and exempt from rate and concurrency limits.
  OPEN(Right.NONE),
  READ(Right.READ),
  PIN(Right.PIN),
  ADMINISTER(Right.ADMINISTER),
  OWNER_READ(Right.READ),
  OWNER_PIN(Right.PIN);

  private final Right needs;

  Access(Right needs) {
    this.needs = needs;
  }

  /// Returns the required permission.
  public Right needs() {
    return needs;
  }

  /// Returns whether a confined principal may call the route.
  public boolean admitsOwners() {
    return this == OWNER_READ || this == OWNER_PIN;
  }
}
