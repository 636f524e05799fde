package dev.pinfold.base;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/// A failure that a caller can act on. It has a stable code, a category, a human-readable message,
/// and the values involved.
///
/// The message is constant for a code; variable values go into the details, so that failures can be
/// counted and searched by code.
///
/// ```java
/// throw new ProblemException(
///     Problem.of(Kind.NOT_FOUND, "no_such_collection", "The collection does not exist.")
///         .with("collection", name));
/// ```
///
/// @param code stable name in lower_snake case; programs compare it, so it is never reused
/// @param kind the category, which tells the caller how to react
/// @param message a sentence without variable parts
/// @param details the values that belong to this occurrence, in the order in which they were added
public record Problem(String code, Kind kind, String message, Map<String, Object> details) {

  private static final Pattern CODE = Pattern.compile("[a-z][a-z0-9_]*");

  /// The category of a problem, which determines how a caller should react. Each API maps all kinds
  /// in one exhaustive switch.
  public enum Kind {
    /// The request is invalid; retrying it unchanged cannot succeed.
    INVALID,
    /// The requested resource does not exist.
    NOT_FOUND,
    /// The request conflicts with the current state; read the state again before retrying.
    CONFLICT,
    /// The request would exceed a limit or quota.
    LIMIT,
    /// A required resource is in use; a retry may succeed.
    BUSY,
    /// A required component is currently unavailable.
    UNAVAILABLE,
    /// Stored data is corrupt or inconsistent; retrying does not help.
    CORRUPT,
    /// The request was cancelled, or its deadline expired.
    CANCELLED,
    /// An internal error occurred.
    INTERNAL;

    /// Whether this is a server-side fault that needs the operator's attention.
    public boolean isDefect() {
      return switch (this) {
        case CORRUPT, INTERNAL -> true;
        case INVALID, NOT_FOUND, CONFLICT, LIMIT, BUSY, UNAVAILABLE, CANCELLED -> false;
      };
    }
  }

  /// @throws IllegalArgumentException if the code is not in lower_snake case
  public Problem {
    Objects.requireNonNull(kind, "kind");
    Objects.requireNonNull(message, "message");
    if (!CODE.matcher(code).matches()) {
      throw new IllegalArgumentException(
          "A problem code must match " + CODE + ", but was \"" + code + "\"");
    }
    // Map.copyOf would not preserve the order.
    details = Collections.unmodifiableMap(new LinkedHashMap<>(details));
  }

  /// Creates a problem without details.
  public static Problem of(Kind kind, String code, String message) {
    return new Problem(code, kind, message, Map.of());
  }

  /// Returns a copy with one more detail, placed last. It replaces any value with the same key.
  public Problem with(String key, Object value) {
    Map<String, Object> extended = new LinkedHashMap<>(details);
    extended.remove(key);
    extended.put(Objects.requireNonNull(key, "key"), Objects.requireNonNull(value, "value"));
    return new Problem(code, kind, message, extended);
  }
}
