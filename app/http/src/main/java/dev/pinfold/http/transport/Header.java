package dev.pinfold.http.transport;

import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/// One HTTP header.
/// @param name the name as written; names are compared case-insensitively
/// @param value the value, without line breaks
public record Header(String name, String value) {

  /// The hop-by-hop headers of RFC 9110, and common non-standard ones.
  private static final Set<String> OF_CONNECTIONS =
      Set.of(
          "connection",
          "keep-alive",
          "proxy-authenticate",
          "proxy-authorization",
          "proxy-connection",
          "te",
          "trailer",
          "transfer-encoding",
          "upgrade");

  /// @throws IllegalArgumentException if the value contains a control character
  public Header {
    Objects.requireNonNull(name, "name");
    for (int i = 0; i < value.length(); i++) {
      if (value.charAt(i) < ' ' && value.charAt(i) != '\t') {
        throw new IllegalArgumentException("Control character in header " + name);
      }
    }
  }

  /// Returns whether this is a hop-by-hop header.
  public boolean isOfConnection() {
    return OF_CONNECTIONS.contains(name.toLowerCase(Locale.ROOT));
  }
}
