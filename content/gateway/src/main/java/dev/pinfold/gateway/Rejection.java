package dev.pinfold.gateway;

import dev.pinfold.model.Cid;
import java.util.Map;

/// Ends a request with an error or a redirect of the gateway's own. If the response has started,
/// it is aborted instead.
final class Rejection extends RuntimeException {

  /// The longest URL that fits into the headers of a response.
  static final int URL_CHARS_MAX = 6 << 10;

  private static final long serialVersionUID = 1;

  final int status;
  final transient Map<String, String> headers;

  /// Whether the root is available, and is known to lack the requested path.
  final boolean missingPath;

  Rejection(int status, String message) {
    this(status, message, Map.of());
  }

  Rejection(int status, String message, Map<String, String> headers) {
    this(status, message, headers, false);
  }

  private Rejection(int status, String message, Map<String, String> headers, boolean missingPath) {
    super(message, null, false, false);
    this.status = status;
    this.headers = headers;
    this.missingPath = missingPath;
  }

  static Rejection missingPath(int status, Cid root) {
    return new Rejection(status, "the path does not exist below " + root, Map.of(), true);
  }

  static Rejection redirect(int status, String location) {
    return location.length() > URL_CHARS_MAX
        ? new Rejection(414, "the request leads to a URL that is too long")
        : new Rejection(status, "see " + location, Map.of("Location", location));
  }

  static Rejection unavailable(String message) {
    return new Rejection(503, message, Map.of("Retry-After", "1"));
  }
}
