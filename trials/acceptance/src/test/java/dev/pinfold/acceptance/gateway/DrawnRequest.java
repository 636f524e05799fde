package dev.pinfold.acceptance.gateway;

import static dev.pinfold.acceptance.gateway.DrawnSite.pick;
import static dev.pinfold.acceptance.gateway.DrawnSite.pickFrom;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.acceptance.gateway.OracleState.Link;
import dev.pinfold.acceptance.gateway.OracleState.Owner;
import dev.pinfold.acceptance.gateway.OracleState.Version;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A random request for content.
///
/// @param version the root in the URL; a site serves its current version instead
/// @param encodedPath the path of the URL
/// @param validator the origin of the entity tag in the preconditions
record DrawnRequest(
    String method,
    Host host,
    Owner owner,
    Version version,
    List<String> path,
    String encodedPath,
    Map<String, String> query,
    Map<String, String> headers,
    @Nullable Link link,
    @Nullable Validator validator) {

  static final String DOMAIN = "content.test";
  static final String COMMON_HOST = "gateway.test";
  static final Map<String, String> MEDIA_TYPES =
      Map.of(
          "raw", "application/vnd.ipld.raw",
          "car", "application/vnd.ipld.car",
          "tar", "application/x-tar",
          "dag-json", "application/vnd.ipld.dag-json",
          "dag-cbor", "application/vnd.ipld.dag-cbor");

  private static final String DATE = "Fri, 01 Jan 2021 00:00:00 GMT";
  private static final List<String> BROWSERS =
      List.of(
          "text/html,application/xhtml+xml,application/xml;q=0.9,image/avif,*/*;q=0.8",
          "image/avif,image/webp,image/svg+xml,image/*,*/*;q=0.8",
          "application/json, text/plain, */*",
          "*/*");

  enum Host {
    /// `/ipfs/CID` on a name that all owners share.
    COMMON,
    /// `/ipfs/CID` on the name that redirects to subdomains.
    DOMAIN,
    SUBDOMAIN,
    /// `/ipfs/CID` on the owner's name.
    OWNER,
    /// `/ipfs/CID` on the name of an owner who does not pin it.
    STRANGER,
    SITE
  }

  /// An entity tag, and the content for which the gateway has sent it.
  record Validator(DrawnRequest request, String etag, List<Dag> source) {}

  /// Draws a request for a path, or for a missing one.
  static DrawnRequest draw(
      Random random, List<Owner> owners, Owner owner, Version drawn, List<String> near) {
    int credential = random.nextInt(owner.restricted().get() ? 14 : 100);
    Link link =
        credential >= 5 && credential < 13 && !owner.links().isEmpty()
            ? pickFrom(random, owner.links())
            : null;
    Version version = drawn;
    List<String> existing = near;
    if (link != null && random.nextInt(5) > 0) {
      version = link.version();
      List<List<String>> below =
          version.site.paths().stream()
              .filter(path -> GatewayModel.startsWith(path, link.path()))
              .toList();
      existing = below.isEmpty() ? link.path() : pickFrom(random, below);
    }
    Host host = pick(random, Host.COMMON, Host.SUBDOMAIN, Host.SUBDOMAIN, Host.SITE, Host.SITE);
    if (random.nextInt(10) == 0) {
      host = pick(random, Host.DOMAIN, Host.OWNER, Host.OWNER, Host.STRANGER);
    }
    Owner stranger = owners.get((owners.indexOf(owner) + 1) % owners.size());
    List<String> path =
        random.nextInt(3) == 0
            ? missing(random, version.site.rules(), existing, link != null)
            : existing;
    Map<String, String> query = new LinkedHashMap<>();
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put(
        "Host",
        switch (host) {
          case COMMON -> COMMON_HOST;
          case DOMAIN -> DOMAIN;
          case SUBDOMAIN -> version.root.cidV1() + ".ipfs." + DOMAIN;
          case OWNER, SITE -> owner.host();
          case STRANGER -> stranger.host();
        });

    if (credential < 5) {
      headers.put("Authorization", "Bearer " + (credential == 0 ? stranger : owner).token());
    } else if (link != null) {
      query.put("access", link.signature());
    }
    drawFormat(random, query, headers);
    drawExtras(random, query, headers);

    String root = random.nextBoolean() ? version.root.cid() : version.root.cidV1();
    String prefix = host == Host.SITE || host == Host.SUBDOMAIN ? "" : "/ipfs/" + root;
    String encoded = prefix + encode(path);
    if (path.size() > 1 && random.nextInt(40) == 0) {
      encoded = prefix + encode(path.subList(0, 1)) + "/" + encode(path.subList(1, path.size()));
    }
    if (random.nextBoolean()) {
      // Browsers leave these characters unescaped.
      for (String plain : "+&=;:'[]".split("", -1)) {
        encoded = plain.isEmpty() ? encoded : encoded.replace(escape(plain), plain);
      }
    }
    boolean directory = path.isEmpty() || DrawnSite.DIRECTORIES.contains(path.getLast());
    if (encoded.isEmpty() || random.nextInt(directory ? 3 : 40) < (directory ? 2 : 1)) {
      encoded += "/";
    }
    String method = random.nextInt(8) == 0 ? "HEAD" : "GET";
    if (random.nextInt(80) == 0) {
      method = pick(random, "OPTIONS", "POST", "PUT", "DELETE");
      headers.put("Content-Length", "0");
    }
    return new DrawnRequest(
        method, host, owner, version, path, encoded, query, headers, link, null);
  }

  /// Draws a path that is probably missing: below an existing one, or after the pattern of a rule.
  private static List<String> missing(
      Random random, List<String> rules, List<String> existing, boolean below) {
    String name = DrawnSite.FILES.get(random.nextInt(pick(random, 4, DrawnSite.FILES.size())));
    if (rules.isEmpty() || random.nextInt(below ? 2 : 6) == 0) {
      return DrawnSite.append(existing, name);
    }
    List<String> path = new ArrayList<>();
    for (String part : pickFrom(random, rules).split(" ", -1)[0].substring(1).split("/", -1)) {
      if (part.equals("*")) {
        path.addAll(pick(random, existing, List.of(name), List.of("absent", name)));
      } else {
        path.add(part.startsWith(":") ? pick(random, name, "docs") : part);
      }
    }
    return path;
  }

  private static void drawFormat(
      Random random, Map<String, String> query, Map<String, String> headers) {
    if (random.nextBoolean()) {
      headers.put("Accept", pickFrom(random, BROWSERS));
      headers.put("Accept-Encoding", "gzip, deflate, br");
      headers.put("Cookie", "theme=dark");
    }
    if (random.nextInt(4) > 0) {
      return;
    }
    String format = pick(random, "raw", "raw", "car", "car", "car", "tar", "tar", "dag");
    format += format.equals("dag") ? pick(random, "-json", "-cbor") : "";
    String duplicates = format.equals("car") ? pick(random, "", "y", "n") : "";
    if (random.nextBoolean()) {
      query.put("format", format);
      query.put("car-dups", duplicates);
    } else {
      String parameters = duplicates.isEmpty() ? "" : "; version=1; order=dfs; dups=" + duplicates;
      headers.put("Accept", MEDIA_TYPES.get(format) + parameters);
    }
    if (format.equals("car") && random.nextInt(4) == 0) {
      String from = pick(random, "", "", "-") + offset(random);
      query.put("entity-bytes", from + ":" + pick(random, "*", "" + offset(random), "-20"));
    } else if (format.equals("car")) {
      query.put("dag-scope", pick(random, "", "all", "entity", "block"));
    }
    query.values().removeIf(String::isEmpty);
  }

  private static void drawExtras(
      Random random, Map<String, String> query, Map<String, String> headers) {
    if (random.nextInt(5) == 0) {
      headers.put("Range", range(random));
    }
    switch (random.nextInt(50)) {
      case 0, 1, 2 -> query.put(pick(random, "q", "name"), "a b&c/é");
      case 3 -> query.put("download", "true");
      case 4, 5 -> headers.put("Cache-Control", pick(random, "only-if-cached", "max-age=0"));
      case 6 -> headers.put("Origin", "https://example.org");
      case 7 -> headers.put("Via", pick(random, "1.0 old", "1.1 new", "HTTP/1.0 a, 1.1 b"));
      case 8 -> headers.put(pick(random, "If-Modified-Since", "If-Unmodified-Since"), DATE);
      case 9 -> headers.put(pick(random, "If-Match", "If-None-Match"), pick(random, "*", "\"x\""));
      case 10 -> headers.put("If-Range", pick(random, DATE, "\"x\""));
      case 11 -> headers.put("Service-Worker", "script");
      default -> {}
    }
  }

  private static String range(Random random) {
    if (random.nextInt(12) == 0) {
      return pick(
          random, "bytes=", "bytes=a-b", "bytes=-", "items=0-1", "bytes=0-" + "9".repeat(20));
    }
    return Stream.generate(
            () -> {
              int from = offset(random);
              return pick(random, from + "-", "-" + from, from + "-" + (from + offset(random) - 1));
            })
        .limit(pick(random, 1, 1, 1, 1, 2, 3))
        .collect(Collectors.joining(pick(random, ",", ", "), "bytes=", ""));
  }

  private static int offset(Random random) {
    int size = pick(random, 1, 30, 500, 500, 1024, 150_000);
    return pick(random, 0, size - 1, size, random.nextInt(size), random.nextInt(size));
  }

  /// Repeats this request so that a shared cache can answer it, sometimes for another reader.
  DrawnRequest withoutConditions(Random random) {
    Map<String, String> plain = new LinkedHashMap<>(headers);
    plain
        .keySet()
        .removeIf(
            name -> name.matches("If-.*|Range|" + pick(random, "", "", "Accept", "Authorization")));
    return new DrawnRequest(
        "GET", host, owner, version, path, encodedPath, query, plain, link, null);
  }

  /// Repeats an earlier request with its entity tag, as a cache or a resumed download does.
  static DrawnRequest revalidate(Random random, Validator validator) {
    DrawnRequest old = validator.request();
    Map<String, String> headers = new LinkedHashMap<>(old.headers);
    headers.keySet().removeIf(name -> name.startsWith("If-") || name.equals("Range"));
    String etag = validator.etag();
    String weak = etag.startsWith("W/") ? etag : "W/" + etag;
    for (int i = pick(random, 1, 1, 1, 2); i > 0; i--) {
      String name = pick(random, "If-None-Match", "If-Match", "If-Range");
      String list = name.equals("If-Range") ? etag : "\"x,y\", " + etag;
      headers.put(name, pick(random, etag, etag, etag, weak, list));
    }
    if (headers.containsKey("If-Range") || random.nextInt(3) == 0) {
      headers.put("Range", range(random));
    }
    String method = random.nextInt(8) == 0 ? "HEAD" : "GET";
    return new DrawnRequest(
        method,
        old.host,
        old.owner,
        old.version,
        old.path,
        old.encodedPath,
        old.query,
        headers,
        old.link,
        validator);
  }

  /// Returns headers that every HTTP server must reject.
  static List<String> malformedHeaders(Random random) {
    return List.of(
        "X-Long: " + "x".repeat(random.nextInt(9_000, 40_000)),
        "Cookie: " + "a=b; ".repeat(3_000) + "c=d",
        "Bad Name: x",
        "Range : bytes=0-1",
        "X-Null: a\0b",
        "Content-Length: -1",
        "Content-Length: x",
        "Host: other.test");
  }

  /// Returns a target that the gateway must reject.
  static String malformedTarget(Random random, Dag root) {
    return "/ipfs/"
        + root.cid()
        + pick(random, "x", "/%2e%2E/a", "/docs/../a", "/./a", "/%zz", "/" + "x".repeat(20_000));
  }

  String header(String name) {
    return headers.getOrDefault(name, "");
  }

  /// Returns the format from the query or the `Accept` header, or the empty string.
  String format() {
    return query.getOrDefault(
        "format",
        MEDIA_TYPES.keySet().stream()
            .filter(format -> header("Accept").startsWith(MEDIA_TYPES.get(format)))
            .findAny()
            .orElse(""));
  }

  String target() {
    return encodedPath + (query.isEmpty() ? "" : "?" + encode(query));
  }

  List<String> headerLines() {
    return headers.entrySet().stream().map(h -> h.getKey() + ": " + h.getValue()).toList();
  }

  static String encode(List<String> path) {
    return path.stream().map(name -> "/" + escape(name)).collect(Collectors.joining());
  }

  static String encode(Map<String, String> query) {
    return query.entrySet().stream()
        .map(parameter -> parameter.getKey() + "=" + escape(parameter.getValue()))
        .collect(Collectors.joining("&"));
  }

  static String escape(String text) {
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }

  @Override
  public String toString() {
    return method + " " + target() + " " + headers + (link == null ? "" : " link " + link.path());
  }
}
