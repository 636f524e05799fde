package dev.pinfold.base;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/// Encodes a name as one segment of a URL path on a Pinfold server.
public final class PathSegment {

  private PathSegment() {}

  /// Percent-encodes a name. `.` and `..` get a `~` prefix, which the server removes, because a
  /// browser or proxy would otherwise resolve them to another route.
  public static String of(String name) {
    return name.equals(".") || name.equals("..")
        ? "~" + name
        : URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20").replace("%40", "@");
  }
}
