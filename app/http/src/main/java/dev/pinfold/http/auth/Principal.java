package dev.pinfold.http.auth;

import dev.pinfold.base.access.Actor;
import dev.pinfold.base.access.TokenLimits;
import org.jspecify.annotations.Nullable;

/// An authenticated caller.
/// @param owner the name under which its pins are stored
/// @param right its permission
/// @param confined whether it is restricted to its own data: an owner on the admin API, or a tenant
///     on the IPFS Cluster API and the IPFS proxy
/// @param user the user whose password authenticated the request; null for any other credentials
/// @param tokenHash the hash of the stored token that authenticated the request, directly or
/// through
///     a session; null for any other credentials
/// @param limits the limits of the token, also for a signed URL that was created with it
public record Principal(
    String owner,
    Right right,
    boolean confined,
    @Nullable String user,
    @Nullable String tokenHash,
    TokenLimits limits) {

  /// @throws IllegalArgumentException if the owner name is empty
  public Principal {
    if (owner.isEmpty()) {
      throw new IllegalArgumentException("The owner name must not be empty");
    }
  }

  /// Returns the actor of the changes that this caller makes.
  public Actor actor() {
    String name =
        tokenHash != null
            ? Actor.TOKEN + tokenHash.substring(0, 12)
            : "user:" + (user == null ? owner : user);
    return new Actor(name, limits.classes());
  }

  /// Creates a principal that has no stored token.
  public Principal(String owner, Right right, boolean confined, @Nullable String user) {
    this(owner, right, confined, user, null, TokenLimits.NONE);
  }

  /// Creates a principal that has no password and no stored token.
  public Principal(String owner, Right right, boolean confined) {
    this(owner, right, confined, null);
  }

  /// Creates an unconfined principal.
  public Principal(String owner, Right right) {
    this(owner, right, false);
  }

  /// Creates an unconfined principal with all permissions.
  public Principal(String owner) {
    this(owner, Right.ADMINISTER);
  }
}
