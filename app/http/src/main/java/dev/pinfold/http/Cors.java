package dev.pinfold.http;

import dev.pinfold.http.limit.RequestPermit;
import dev.pinfold.http.transport.Transport;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The CORS policy of an API.
/// Browsers are never allowed to attach ambient credentials such as cookies. A page can send a
/// token if `Authorization` is among the allowed request headers.
/// @param origins the allowed origins, or only `*`
/// @param methods the allowed methods
/// @param requestHeaders the allowed request headers beyond the safelisted ones, in lower case,
///     or only `*`
/// @param exposedHeaders the readable response headers beyond the safelisted ones
/// @param maxAgeSeconds how long a browser may cache a preflight; 0 uses the browser's default
public record Cors(
    Set<String> origins,
    Set<String> methods,
    Set<String> requestHeaders,
    List<String> exposedHeaders,
    int maxAgeSeconds) {

  /// IPFS Cluster's default policy: any origin may read.
  public static final Cors READING =
      new Cors(
          Set.of("*"),
          Set.of("GET"),
          Set.of(),
          List.of("Content-Type", "X-Stream-Output", "X-Chunked-Output", "X-Content-Length"),
          0);

  /// Returns a policy under which pages with a token may do everything that its owner may.
  public static Cors withTokens(Set<String> origins) {
    return new Cors(
        origins,
        Set.of("GET", "POST", "DELETE"),
        Set.of("authorization", "content-type", "idempotency-key", "x-request-id", "pinfold-wait"),
        List.of("X-Next-Cursor", "X-Request-Id", "Retry-After", RequestPermit.NOT_STARTED),
        600);
  }

  /// Returns the policy for an owner's routes of the admin API, which include resumable uploads.
  public static Cors forOwners(Set<String> origins) {
    return new Cors(
        origins,
        Set.of("GET", "HEAD", "POST", "PATCH", "DELETE", "OPTIONS"),
        Set.of("*"),
        List.of(
            "Location",
            "Pinfold-Cid",
            RequestPermit.NOT_STARTED,
            "Retry-After",
            "Tus-Extension",
            "Tus-Max-Size",
            "Tus-Resumable",
            "Tus-Version",
            "Upload-Expires",
            "Upload-Length",
            "Upload-Metadata",
            "Upload-Offset",
            "X-Next-Cursor",
            "X-Request-Id"),
        600);
  }

  /// The policy of all routes with [Access#URL_SECRET].
  static final Cors FOR_SECRET_URLS = forOwners(Set.of("*"));

  /// Allows no cross-origin requests.
  public static final Cors NONE = new Cors(Set.of(), Set.of(), Set.of(), List.of(), 0);

  /// Copies the collections.
  public Cors {
    origins = Set.copyOf(origins);
    methods = Set.copyOf(methods);
    requestHeaders = Set.copyOf(requestHeaders);
    exposedHeaders = List.copyOf(exposedHeaders);
  }

  /// Returns whether the request is a CORS preflight.
  static boolean isPreflight(Transport transport) {
    return transport.method().equals("OPTIONS")
        && transport.header("Origin") != null
        && transport.header("Access-Control-Request-Method") != null;
  }

  /// Responds to a preflight, with the CORS headers only if the request is allowed.
  void preflight(Transport transport) {
    String method = transport.header("Access-Control-Request-Method");
    String headers = transport.header("Access-Control-Request-Headers");
    transport.addHeader("Vary", "Origin");
    transport.addHeader("Vary", "Access-Control-Request-Method");
    transport.addHeader("Vary", "Access-Control-Request-Headers");
    String origin = allowedOrigin(transport.header("Origin"));
    if (origin != null && method != null && methods.contains(method) && allows(headers)) {
      transport.setHeader("Access-Control-Allow-Origin", origin);
      transport.setHeader("Access-Control-Allow-Methods", method);
      if (headers != null && !headers.isEmpty()) {
        transport.setHeader("Access-Control-Allow-Headers", headers);
      }
      if (maxAgeSeconds > 0) {
        transport.setHeader("Access-Control-Max-Age", Integer.toString(maxAgeSeconds));
      }
    }
    transport.answer(204, null);
  }

  /// Adds the CORS headers to a regular response.
  void mark(Transport transport) {
    if (origins.isEmpty()) {
      return;
    }
    transport.addHeader("Vary", "Origin");
    String origin = allowedOrigin(transport.header("Origin"));
    if (origin != null && methods.contains(transport.method())) {
      transport.setHeader("Access-Control-Allow-Origin", origin);
      if (!exposedHeaders.isEmpty()) {
        transport.setHeader("Access-Control-Expose-Headers", String.join(", ", exposedHeaders));
      }
    }
  }

  /// Returns whether a page may send a simple request, which has no preflight.
  /// @param origin the page's origin in lower case; empty if the browser did not send it
  boolean lets(String origin, String method) {
    return origins.contains(origin)
        || (origins.contains("*") && methods.contains(method.equals("HEAD") ? "GET" : method));
  }

  private @Nullable String allowedOrigin(@Nullable String origin) {
    if (origin == null) {
      return null;
    }
    if (origins.contains("*")) {
      return "*";
    }
    return origins.contains(origin) ? origin : null;
  }

  private boolean allows(@Nullable String headers) {
    if (headers == null || headers.isBlank() || requestHeaders.contains("*")) {
      return true;
    }
    Set<String> asked = new TreeSet<>();
    for (String name : headers.split(",", -1)) {
      asked.add(name.strip().toLowerCase(Locale.ROOT));
    }
    return requestHeaders.containsAll(asked);
  }
}
