package dev.pinfold.pins.service;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The record of a token: its hash, never its text.
///
/// @param hash SHA-256 of the token, in hexadecimal digits
/// @param owner whose pins it is for; null if it is one of the server's own API
/// @param label what it is for, in the owner's words; the name of who uses the server's own API
/// @param right the word for what may be done with it; null for all that an owner may do
/// @param expires null for never
public record Token(
    String hash,
    @Nullable String owner,
    String label,
    @Nullable String right,
    Instant created,
    @Nullable Instant expires) {

  /// Creates a token that has all of its owner's permissions.
  ///
  /// @deprecated Use the canonical constructor.
  @Deprecated
  @SuppressWarnings("InlineMeSuggester") // The annotations of Error Prone are not part of the API.
  public Token(
      String hash, String owner, String label, Instant created, @Nullable Instant expires) {
    this(hash, owner, label, null, created, expires);
  }

  /// First digits of the hash, enough to tell tokens apart.
  public String id() {
    return hash.substring(0, 12);
  }

  /// Who asks with it.
  public String caller() {
    return owner == null ? label : owner;
  }
}
