package dev.pinfold.pins.service;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The stored record of a token. It contains the token's hash and never the secret.
///
/// @param hash the SHA-256 hash of the token, in hexadecimal
/// @param owner the owner that the token acts as; null for an admin API token
/// @param label the owner's description of the token, or the user name of an admin API token
/// @param right the name of the token's permission; null for all permissions of an owner. If the
///     token is limited to networks or storage classes, the limits follow the name after a
/// semicolon
/// @param expires when the token expires; null for never
public record Token(
    String hash,
    @Nullable String owner,
    String label,
    @Nullable String right,
    Instant created,
    @Nullable Instant expires) {

  /// The permission of a token that can do only one peer's work. Its label is the peer's ID.
  public static final String PEER = "peer";

  /// Returns the ID of the peer that this token is restricted to, or null for any other token.
  public @Nullable String peer() {
    return owner == null && PEER.equals(right) ? label : null;
  }

  /// First digits of the hash, enough to tell tokens apart.
  public String id() {
    return hash.substring(0, 12);
  }

  /// Returns the name that identifies the token's user in logs.
  public String caller() {
    return owner == null ? label : owner;
  }
}
