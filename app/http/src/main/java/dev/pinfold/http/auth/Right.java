package dev.pinfold.http.auth;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What somebody may do, and what a route needs. Each includes those before it.
public enum Right {
  /// What everybody may, without credentials.
  NONE,
  /// Looking.
  READ,
  /// Changing what is pinned.
  PIN,
  /// Changing who may do what, and the server.
  ADMINISTER;

  /// The right of that name.
  public static Optional<Right> of(String word) {
    return Arrays.stream(values()).filter(right -> right.word().equals(word)).findFirst();
  }

  /// The right of a token. One that only a later version knows is none here.
  ///
  /// @param word null for all that an owner may do
  public static Right ofToken(@Nullable String word, boolean hasOwner) {
    if (word == null) {
      return hasOwner ? PIN : NONE;
    }
    return of(word).orElse(NONE);
  }

  /// Its name in tokens and answers.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
