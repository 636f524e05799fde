package dev.pinfold.http.proxy;

import dev.pinfold.content.http.Request;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Handler;
import dev.pinfold.http.proxy.ProxiedDaemon.Answer;
import dev.pinfold.http.transport.Header;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Forwards requests to the IPFS daemon, and lets it decide which web pages may use the proxy.
///
/// The daemon rejects browser requests from origins that its `API.HTTPHeaders` do not allow. Before
/// the proxy handles a command itself, it asks the daemon whether it would accept the request.
final class Forwarder {

  /// The connection to the daemon sets these itself.
  private static final Set<String> NOT_PASSED = Set.of("content-length", "expect", "host");

  /// The daemon recognizes browsers by these headers.
  private static final Set<String> BROWSER_HEADERS = Set.of("origin", "referer", "user-agent");

  /// A command without side effects that every daemon supports.
  private static final String HARMLESS = "/api/v0/version";

  private static final Set<String> LOOPBACK = Set.of("127.0.0.1", "localhost", "[::1]");

  private final ProxiedDaemon daemon;
  private final boolean authorizing;

  /// @param authorizing whether the clients' credentials are forwarded
  Forwarder(ProxiedDaemon daemon, boolean authorizing) {
    this.daemon = daemon;
    this.authorizing = authorizing;
  }

  // ---- forwarding

  /// Forwards a request and its response.
  void pass(Exchange exchange) {
    try (Answer answer = call(exchange)) {
      exchange.pass(answer);
    }
  }

  /// Forwards a request. The caller must close the response.
  Answer call(Exchange exchange) {
    return call(exchange, exchange.rawQuery());
  }

  /// Forwards a request with another encoded query. The caller must close the response.
  Answer call(Exchange exchange, @Nullable String query) {
    Request request =
        new Request(exchange.method(), exchange.rawPath() + (query == null ? "" : "?" + query))
            .with(headers(exchange, null));
    if (exchange.hasBody()) {
      String length = exchange.header("Content-Length");
      request = request.body(exchange.body(), length == null ? -1 : Long.parseLong(length));
    }
    return daemon.call(request, () -> !exchange.clientGone());
  }

  /// Returns the headers to forward.
  ///
  /// @param only the lowercase names to include; null for all
  private List<Request.Header> headers(Exchange exchange, @Nullable Set<String> only) {
    Set<String> named = new HashSet<>();
    for (String names : exchange.headers("Connection")) {
      for (String name : names.split(",", -1)) {
        named.add(name.strip().toLowerCase(Locale.ROOT));
      }
    }
    List<Request.Header> headers = new ArrayList<>();
    for (Header header : exchange.headers()) {
      String name = header.name().toLowerCase(Locale.ROOT);
      boolean credentials = name.equals("authorization");
      if (header.isOfConnection()
          || named.contains(name)
          || NOT_PASSED.contains(name)
          || (credentials && !authorizing)
          || (only != null && !credentials && !only.contains(name))) {
        continue;
      }
      boolean page = name.equals("origin") || name.equals("referer");
      headers.add(
          new Request.Header(
              header.name(), page ? withDaemonOrigin(header.value(), exchange) : header.value()));
    }
    return headers;
  }

  /// Rewrites the address of a page that was served through the proxy to the daemon's origin. The
  /// host must match the request and be a loopback name, because any DNS name can point here.
  private String withDaemonOrigin(String page, Exchange exchange) {
    String host = exchange.header("Host");
    int start = page.indexOf("://") + 3;
    if (host == null || start < 3) {
      return page;
    }
    int end = page.indexOf('/', start);
    String authority = page.substring(start, end < 0 ? page.length() : end);
    boolean own =
        authority.equals(host) && LOOPBACK.contains(authority.replaceFirst(":[0-9]+$", ""));
    return own ? daemon.origin() + (end < 0 ? "" : page.substring(end)) : page;
  }

  /// Returns whether a response header can be copied to a response with a rewritten body.
  static boolean isEndToEnd(Header header) {
    return !header.isOfConnection()
        && !header.name().equalsIgnoreCase("Content-Length")
        && !header.name().equalsIgnoreCase("Date");
  }

  // ---- browsers

  /// Runs a handler only for requests that the daemon would accept, and adds its CORS headers.
  Handler guarded(Handler handler) {
    return exchange -> {
      if (!isFromBrowser(exchange) || daemonAccepts(exchange, HARMLESS, 200)) {
        handler.handle(exchange);
      }
    };
  }

  /// Runs a handler only if the daemon would allow the client this command, which must be one that
  /// needs a file. Without the file, the daemon checks access and then responds with 400.
  Handler authorized(Handler handler) {
    return exchange -> {
      if (daemonAccepts(exchange, exchange.rawPath(), 400)) {
        handler.handle(exchange);
      }
    };
  }

  /// The daemon applies no origin check to other clients.
  private static boolean isFromBrowser(Exchange exchange) {
    String agent = exchange.header("User-Agent");
    return exchange.header("Origin") != null
        || exchange.header("Referer") != null
        || (agent != null && agent.startsWith("Mozilla"));
  }

  private boolean daemonAccepts(Exchange exchange, String path, int expectedStatus) {
    Request harmless =
        new Request(exchange.method(), path).with(headers(exchange, BROWSER_HEADERS));
    try (Answer answer = daemon.call(harmless, () -> !exchange.clientGone())) {
      if (answer.status() != expectedStatus) {
        exchange.pass(answer);
        return false;
      }
      for (Header header : answer.headers()) {
        String name = header.name().toLowerCase(Locale.ROOT);
        if (name.startsWith("access-control-") || name.equals("vary")) {
          exchange.addHeader(header.name(), header.value());
        }
      }
      return true;
    }
  }
}
