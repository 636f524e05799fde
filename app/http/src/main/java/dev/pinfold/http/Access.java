package dev.pinfold.http;

import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.auth.Right;
import org.jspecify.annotations.Nullable;

/// The callers that a route accepts. Only the `OWNER_` levels accept a confined principal, and
/// their handlers must restrict it to its own data.
public enum Access {
  /// Anyone, without authentication and exempt from rate and concurrency limits.
  OPEN(Right.NONE),
  /// Like [#OPEN] for a request without credentials that comes directly over loopback. Any other
  /// request needs the permission of [#READ], and is also exempt from the concurrency limits.
  LOCAL_OR_READ(Right.READ),
  READ(Right.READ),
  PIN(Right.PIN),
  ADMINISTER(Right.ADMINISTER),
  OWNER_READ(Right.READ),
  OWNER_PIN(Right.PIN),

  /// Like [#ADMINISTER], and also any token of an owner. The handler checks the owner's permission.
  OWNER_ADMINISTER(Right.ADMINISTER),

  /// Anyone who knows the path, which contains a secret. The handler checks the secret and then
  /// calls [Exchange#actAs]. Pages of any origin may call the route, and its path is never logged.
  URL_SECRET(Right.NONE),

  /// Like [#READ], and also the token of the peer in the path parameter `peer`.
  PEER_READ(Right.READ),

  /// Like [#PIN], and also the token of the peer in the path parameter `peer`.
  PEER_PIN(Right.PIN),

  /// Like [#ADMINISTER], and also a join token.
  JOIN(Right.ADMINISTER);

  private final Right needs;

  Access(Right needs) {
    this.needs = needs;
  }

  /// Returns the required permission.
  public Right needs() {
    return needs;
  }

  /// Returns whether a caller has the permission for a route.
  ///
  /// @param peer the path parameter `peer`; null if the route has none
  boolean permits(Principal caller, @Nullable String peer) {
    return switch (caller.right()) {
      case PEER -> admitsPeers() && caller.owner().equals(peer);
      case JOIN -> this == JOIN;
      case NONE, READ, PIN, ADMINISTER ->
          caller.right().compareTo(needs) >= 0 || (this == OWNER_ADMINISTER && caller.confined());
    };
  }

  /// Returns whether the route is part of the agents' protocol.
  boolean admitsPeers() {
    return this == PEER_READ || this == PEER_PIN;
  }

  /// Returns whether a confined principal may call the route.
  public boolean admitsOwners() {
    return this == OWNER_READ || this == OWNER_PIN || this == OWNER_ADMINISTER;
  }

  /// Returns whether the route needs no `Authorization` header.
  public boolean isAnonymous() {
    return needs == Right.NONE;
  }
}
