package dev.pinfold.console;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Handler;
import dev.pinfold.http.error.Failure;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Serves the console's HTML page at `/` and its assets at `/console/{file...}`.
///
/// Thread-safe.
public final class Console implements Handler {

  private static final Pattern NAME = Pattern.compile("([a-z-]+/){0,2}[a-z-]+\\.(js|css|svg)");

  private final Map<String, Asset> assets = new ConcurrentHashMap<>();
  private final String policy;

  /// @param gateway the base URL from which pages may read content; null if there is none
  public Console(@Nullable URI gateway) {
    this.policy = policy(gateway == null ? "" : sources(gateway));
  }

  /// Forbids inline code, frames, and the assignment of strings as markup. Content may only be
  /// read, or shown as an image, audio or video, in which no script runs.
  private static String policy(String content) {
    return "default-src 'none'; script-src 'self'; style-src 'self';"
        + (" img-src 'self'" + content + "; connect-src 'self'" + content + ";")
        + (content.isEmpty() ? "" : " media-src" + content + ";")
        + " base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
        + " require-trusted-types-for 'script'; trusted-types lit-html";
  }

  /// Returns the gateway's origin and the subdomains to which it may redirect, each after a space.
  /// A policy cannot express an IPv6 address.
  private static String sources(URI gateway) {
    String host = gateway.getHost();
    if (host == null || host.startsWith("[")) {
      return "";
    }
    String scheme = " " + gateway.getScheme() + "://";
    String authority = host + (gateway.getPort() < 0 ? "" : ":" + gateway.getPort());
    return scheme + authority + (host.matches("[\\d.]+") ? "" : scheme + "*.ipfs." + authority);
  }

  @Override
  public void handle(Exchange exchange) {
    Asset asset = find(exchange);
    if (asset == null) {
      throw Failure.of(404, ErrorCodes.NOT_FOUND, "not found").raise();
    }
    exchange.setHeader("Content-Security-Policy", policy);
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
    if (exchange.route().equals("/")) {
      return assets.computeIfAbsent("/" + exchange.api(), _ -> page(exchange.api()));
    }
    String name = String.join("/", exchange.pathRest("file"));
    return NAME.matcher(name).matches() ? assets.computeIfAbsent(name, Asset::read) : null;
  }

  /// The page names the API that serves it, because the public port accepts only owners.
  private static Asset page(String api) {
    return Objects.requireNonNull(Asset.read("index.html")).replace("{api}", api);
  }

  private static boolean lists(Exchange exchange, String header, String element) {
    String value = exchange.header(header);
    return value != null && List.of(value.split(" *, *")).contains(element);
  }
}
