package dev.pinfold.gateway;

import dev.pinfold.base.access.TrustedProxies;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.access.AccessDecision;
import dev.pinfold.pins.access.GatewayAccess;
import dev.pinfold.pins.access.GatewayHost;
import dev.pinfold.pins.access.SignedLink;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/// A reader's request for content, with its host name and URL resolved.
///
/// @param query the query without credentials
/// @param link the signature of a signed link, or null
/// @param authority the host and port that serve `/ipfs/` paths for this reader
record ReaderRequest(
    Request http,
    GatewayHost host,
    Style style,
    Target target,
    String query,
    @Nullable String link,
    String authority,
    RequestedFormat format) {

  /// The part of the URL that selects the root.
  enum Style {
    PATH,
    SUBDOMAIN,
    /// An owner's host name, whose root can change.
    SITE
  }

  private static final String IPFS = "/ipfs/";
  private static final String INFIX = ".ipfs.";
  private static final String BEARER = "Bearer ";
  private static final Pattern VIA_HTTP_10 = Pattern.compile("(?:^|,) *(?:HTTP/)?1\\.0 ");
  private static final Pattern AUTHORITY = Pattern.compile("([a-z0-9.-]+)(:\\d{1,5})?");

  /// Resolves a request.
  ///
  /// @param domains the host names that serve subdomains
  /// @throws Rejection if the URL names no content, or redirects to a subdomain
  static ReaderRequest parse(Request http, List<String> domains, GatewayAccess access) {
    String name = hostName(http);
    String port = http.getHttpURI().getPort() > 0 ? ":" + http.getHttpURI().getPort() : "";
    String path = Objects.requireNonNullElse(http.getHttpURI().getPath(), "/");
    if (!path.startsWith("/")) {
      throw new Rejection(400, "the path must start with a slash");
    }
    String domain = domainOf(name, domains);
    if (domain != null) {
      Target target = Target.of(name.substring(0, name.indexOf(INFIX)), path);
      requireLabel(target);
      return of(http, GatewayHost.COMMON, Style.SUBDOMAIN, target, domain + port);
    }
    GatewayHost host = domains.contains(name) ? GatewayHost.COMMON : access.host(name);
    if (!path.startsWith(IPFS)) {
      Cid site = host.site();
      if (site == null) {
        throw new Rejection(404, "not found; content is served at /ipfs/CID");
      }
      return of(http, host, Style.SITE, Target.of(site.toString(), path), name + port);
    }
    String uri = path.equals(IPFS) ? Target.parameter(rawQuery(http), "uri") : null;
    if (uri != null && uri.startsWith("ipfs://")) {
      throw Rejection.redirect(301, IPFS + Target.escape(uri.substring("ipfs://".length())));
    }
    Target target = Target.ofPath(path);
    if (!domains.isEmpty()) {
      // Caches ignore this header, so it selects only a redirect that they do not store.
      redirectToSubdomain(http, domains, target, header(http, HttpHeader.X_FORWARDED_HOST));
      redirectToSubdomain(http, domains, target, name + port);
    }
    return of(http, host, Style.PATH, target, name + port);
  }

  private static ReaderRequest of(
      Request http, GatewayHost host, Style style, Target target, String authority) {
    String query = rawQuery(http);
    String link = Target.parameter(query, SignedLink.PARAMETER);
    if (link != null) {
      query =
          Arrays.stream(query.split("&", -1))
              .filter(pair -> Target.parameter(pair, SignedLink.PARAMETER) == null)
              .collect(Collectors.joining("&"));
    }
    return new ReaderRequest(
        http,
        host,
        style,
        target,
        query,
        link,
        authority,
        RequestedFormat.of(query, header(http, HttpHeader.ACCEPT)));
  }

  private static void redirectToSubdomain(
      Request http, List<String> domains, Target target, String authority) {
    Matcher parts = AUTHORITY.matcher(authority);
    if (parts.matches() && domains.contains(parts.group(1))) {
      String query = rawQuery(http);
      throw Rejection.redirect(
          301,
          "%s://%s.ipfs.%s%s%s"
              .formatted(
                  scheme(http),
                  requireLabel(target),
                  authority,
                  target.path().isEmpty() ? "/" : target.path(),
                  query.isEmpty() ? "" : "?" + query));
    }
  }

  private static String requireLabel(Target target) {
    String label = target.label();
    if (label == null) {
      throw new Rejection(
          400, "CID incompatible with DNS label length limit of 63: " + target.root());
    }
    return label;
  }

  /// Returns the domain of a name of the form `CID.ipfs.DOMAIN`, or null.
  static @Nullable String domainOf(String name, List<String> domains) {
    int infix = name.indexOf(INFIX);
    String domain = infix < 0 ? null : name.substring(infix + INFIX.length());
    return domain != null && domains.contains(domain) ? domain : null;
  }

  static String hostName(Request http) {
    String name = Request.getServerName(http).toLowerCase(Locale.ROOT);
    return name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
  }

  static String scheme(Request http) {
    return http.isSecure() || header(http, HttpHeader.X_FORWARDED_PROTO).equals("https")
        ? "https"
        : "http";
  }

  private static String rawQuery(Request http) {
    String query = http.getHttpURI().getQuery();
    return query == null ? "" : Target.escape(query);
  }

  /// Returns all values of a header, or an empty string.
  static String header(Request http, HttpHeader header) {
    HttpFields fields = http.getHeaders();
    return fields.contains(header) ? String.join(", ", fields.getValuesList(header)) : "";
  }

  String header(HttpHeader header) {
    return header(http, header);
  }

  boolean isHead() {
    return http.getMethod().equals("HEAD");
  }

  /// Returns whether the reader, or a proxy's client, uses HTTP/1.0.
  boolean isHttp10() {
    return http.getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_1_0
        || VIA_HTTP_10.matcher(header(HttpHeader.VIA)).find();
  }

  /// Returns whether the roots of different owners share the URL's origin.
  boolean hasSharedOrigin() {
    return style == Style.PATH && host.owner() == 0;
  }

  /// Returns whether the response needs no block other than the root.
  boolean readsRootOnly() {
    return target.names().isEmpty()
        && (target.root().codec() == Cid.RAW || format.format() == RequestedFormat.Format.RAW);
  }

  /// Asks for the current access decision about a path below the root.
  AccessDecision decide(GatewayAccess access, TrustedProxies proxies, List<String> path) {
    String authorization = header(HttpHeader.AUTHORIZATION);
    boolean bearer = authorization.regionMatches(true, 0, BEARER, 0, BEARER.length());
    return access.admit(
        host,
        target.root(),
        path,
        bearer ? authorization.substring(BEARER.length()).strip() : null,
        link,
        limits -> limits.allows(client(proxies)));
  }

  private @Nullable InetAddress client(TrustedProxies proxies) {
    return proxies.client(
        Request.getRemoteAddr(http),
        http.getHeaders().stream().map(HttpField::getName),
        http.getHeaders().getValuesList(TrustedProxies.FORWARDED_FOR));
  }
}
