package dev.pinfold.http.auth;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A permission that a caller has or a route requires. From [#READ] on, each level includes the
/// ones before it.
public enum Right {
  /// No credentials are required.
  NONE,
  /// Only the agent routes of the peer whose ID is the caller's name.
  PEER,

  /// Only enrolling new peers.
  JOIN,

  /// Read-only access.
  READ,
  /// Adding and removing pins.
  PIN,
  /// Managing owners, tokens and the server.
  ADMINISTER;

  /// Returns the permission with the given name.
  public static Optional<Right> of(String word) {
    return Arrays.stream(values()).filter(right -> right.word().equals(word)).findFirst();
  }

  /// Returns a token's permission. A name introduced by a later version maps to [#NONE].
  /// @param word the stored name; null for an owner's default permission
  public static Right ofToken(@Nullable String word, boolean hasOwner) {
    if (word == null) {
      return hasOwner ? PIN : NONE;
    }
    return of(word).filter(right -> !hasOwner || right.isGeneral()).orElse(NONE);
  }

  /// Returns whether this permission includes [#READ]. A caller with any other permission may use
  /// only what names that permission explicitly.
  public boolean isGeneral() {
    return compareTo(READ) >= 0;
  }

  /// Returns the name used in tokens and responses.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
