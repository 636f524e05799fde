package dev.pinfold.http.auth;

import org.jspecify.annotations.Nullable;

/// An authenticated caller.
/// @param owner the name under which its pins are stored
/// @param right its permission
/// @param confined whether it is an owner on the admin API and restricted to its own data
/// @param user the user whose password authenticated the request; null for any other credentials
/// @param tokenHash the hash of the stored token that authenticated the request, directly or
/// through
///     a session; null for any other credentials
public record Principal(
    String owner,
    Right right,
    boolean confined,
    @Nullable String user,
    @Nullable String tokenHash) {

  /// @throws IllegalArgumentException if the owner name is empty
  public Principal {
    if (owner.isEmpty()) {
      throw new IllegalArgumentException("The owner name must not be empty");
    }
  }

  /// Creates a principal that has no stored token.
  public Principal(String owner, Right right, boolean confined, @Nullable String user) {
    this(owner, right, confined, user, null);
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
