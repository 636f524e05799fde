package dev.pinfold.http.auth;

/// Who asks.
///
/// @param owner the name under which the pins of this principal are kept
/// @param right what it may do
/// @param confined whether it is an owner on an API of operators, and has only what is hers
public record Principal(String owner, Right right, boolean confined) {

  /// @throws IllegalArgumentException if the owner has no name
  public Principal {
    if (owner.isEmpty()) {
      throw new IllegalArgumentException("An owner has a name");
    }
  }

  /// One for whom its API is made.
  public Principal(String owner, Right right) {
    this(owner, right, false);
  }

  /// One that may do all that its API can.
  public Principal(String owner) {
    this(owner, Right.ADMINISTER);
  }
}
