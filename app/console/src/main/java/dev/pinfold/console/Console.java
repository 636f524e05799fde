package dev.pinfold.console;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Handler;
import dev.pinfold.http.error.Failure;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Serves the console's HTML page at `/` and its assets at `/console/{file...}`.
///
/// Thread-safe.
public final class Console implements Handler {

  /// Forbids other origins, inline code, framing, and the assignment of strings as markup.
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
          + " require-trusted-types-for 'script'; trusted-types lit-html";

  private static final Pattern NAME = Pattern.compile("([a-z-]+/){0,2}[a-z-]+\\.(js|css|svg)");

  private final Map<String, Asset> assets = new ConcurrentHashMap<>();

  @Override
  public void handle(Exchange exchange) {
    Asset asset = find(exchange);
    if (asset == null) {
      throw Failure.of(404, ErrorCodes.NOT_FOUND, "not found").raise();
    }
    exchange.setHeader("Content-Security-Policy", POLICY);
    exchange.setHeader("X-Content-Type-Options", "nosniff");
    exchange.setHeader("Referrer-Policy", "same-origin");
    exchange.setHeader("Cache-Control", "no-cache");
    exchange.setHeader("Vary", "Accept, Accept-Encoding");
    exchange.setHeader("ETag", asset.tag());
    if (lists(exchange, "If-None-Match", asset.tag())) {
      exchange.empty(304);
    } else if (lists(exchange, "Accept-Encoding", "gzip")) {
      exchange.setHeader("Content-Encoding", "gzip");
      exchange.answer(200, asset.type(), asset.packed());
    } else {
      exchange.answer(200, asset.type(), asset.bytes());
    }
  }

  private @Nullable Asset find(Exchange exchange) {
    boolean isPage = exchange.route().equals("/");
    String name = isPage ? "index.html" : String.join("/", exchange.pathRest("file"));
    return isPage || NAME.matcher(name).matches()
        ? assets.computeIfAbsent(name, Asset::read)
        : null;
  }

  private static boolean lists(Exchange exchange, String header, String element) {
    String value = exchange.header(header);
    return value != null && List.of(value.split(" *, *")).contains(element);
  }
}
