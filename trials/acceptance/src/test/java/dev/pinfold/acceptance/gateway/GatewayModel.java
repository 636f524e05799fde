package dev.pinfold.acceptance.gateway;

import static dev.pinfold.acceptance.gateway.DrawnRequest.encode;
import static dev.pinfold.acceptance.gateway.DrawnSite.append;

import dev.pinfold.acceptance.gateway.DrawnRequest.Host;
import dev.pinfold.acceptance.gateway.DrawnRequest.Validator;
import dev.pinfold.acceptance.gateway.Expected.Url;
import dev.pinfold.acceptance.gateway.OracleState.Link;
import dev.pinfold.acceptance.gateway.OracleState.Takedown;
import dev.pinfold.acceptance.gateway.OracleState.Version;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Computes the acceptable responses to one request from RFC 9110, the IPFS gateway specifications
/// and the manual. There are several only where those leave the order of two checks open.
final class GatewayModel {
  private static final Pattern RANGE = Pattern.compile("(\\d+)-(\\d*)|-(\\d+)");
  private static final Pattern PLACEHOLDER = Pattern.compile(":([a-z]+)");

  /// An archive is rejected with a status if it is denied within 64 KiB. This leaves a margin for
  /// its headers.
  private static final int EARLY_BYTES = 60_000;

  /// The state on which a response depends.
  record Facts(
      Version version, boolean pinned, boolean restricted, int linkKey, List<Takedown> denylist) {}

  /// @param steps the blocks that were read for each segment
  /// @param node null if the path is missing
  private record Resolved(List<String> path, List<List<Dag>> steps, @Nullable Dag node) {}

  /// A block of an archive, and the path of its file or directory.
  private record Part(Dag block, List<String> path) {}

  private final DrawnRequest request;
  private final Facts facts;
  private final Dag root;
  private final String scheme;
  private final String url;
  private final List<Expected> acceptable = new ArrayList<>();

  /// The path of the signed link that confines the reader.
  private List<String> scope = List.of();

  private GatewayModel(DrawnRequest request, Facts facts, String scheme) {
    this.request = request;
    this.facts = facts;
    this.root = facts.version().root;
    this.scheme = scheme;
    this.url = scheme + "://" + request.header("Host") + request.target();
  }

  static List<Expected> expect(DrawnRequest request, Facts facts, String scheme) {
    GatewayModel model = new GatewayModel(request, facts, scheme);
    switch (request.method()) {
      case "GET", "HEAD" -> model.admit();
      case "OPTIONS" -> Stream.of(200, 204).forEach(status -> model.accept("options", status));
      default -> model.accept("wrong method", 405);
    }
    return model.acceptable;
  }

  private Expected accept(String kind, int status) {
    acceptable.add(new Expected(kind, status));
    return acceptable.getLast();
  }

  private void admit() {
    boolean known = facts.pinned() && request.host() != Host.STRANGER;
    boolean bare = request.path().isEmpty() && !request.encodedPath().endsWith("/");
    boolean worker = bare && request.header("Service-Worker").equals("script");
    boolean denied = isDenied(request.path());
    if (!known) {
      accept("not pinned", request.header("Cache-Control").equals("only-if-cached") ? 412 : 404);
    }
    if (worker) {
      accept("service worker", 400);
    }
    if (denied) {
      accept("denied", 410);
    }
    boolean authorized = authorize();
    if (request.host() == Host.DOMAIN) {
      String rest = request.target().replaceFirst("^/ipfs/\\w+", "");
      redirect(
          "subdomain redirect",
          301,
          scheme + "://" + root.cidV1() + ".ipfs." + DrawnRequest.DOMAIN + rest);
    } else if (known && authorized && !denied && !worker) {
      Link link = request.link();
      if (link != null && linkApplies(link)) {
        scope = link.path();
        serve();
      }
      // Public content needs no link, so a link need not confine its reader.
      if (link == null || !facts.restricted()) {
        scope = List.of();
        serve();
      }
    }
  }

  private boolean linkApplies(Link link) {
    return link.key() == facts.linkKey()
        && link.version() == facts.version()
        && request.host() != Host.STRANGER
        && startsWith(request.path(), link.path());
  }

  private boolean authorize() {
    Link link = request.link();
    String token = request.header("Authorization");
    boolean valid = link != null ? linkApplies(link) : token.endsWith(request.owner().token());
    if (!valid && (link != null || (facts.restricted() && !token.isEmpty()))) {
      accept("wrong credential", 403);
    } else if (!valid && facts.restricted()) {
      accept("no credential", 401);
    }
    return valid || !facts.restricted();
  }

  private void serve() {
    Resolved found = resolve(request.path());
    Dag node = found.node();
    String format = request.format();
    if (isDenied(found)) {
      accept("denied", 410);
    } else if (node == null) {
      boolean ownOrigin = request.host() == Host.SITE || request.host() == Host.SUBDOMAIN;
      if (!ownOrigin || !format.isEmpty() || !applyRules()) {
        accept("missing", 404);
      }
    } else if (format.equals("raw")) {
      bytes("raw", 200, node, node.block, false).withType(type("raw"));
    } else if (format.equals("car")) {
      car(found, node);
    } else if (format.equals("tar")) {
      tar(node);
    } else if (!format.isEmpty()) {
      accept("other codec", 406);
    } else if (node.isDirectory() && !request.encodedPath().endsWith("/")) {
      redirect("directory redirect", 301, request.encodedPath() + "/?" + encode(request.query()));
      // Its index page is the directory's content.
      if (isDenied(resolve(append(request.path(), "index.html")))) {
        accept("denied", 410);
      }
    } else {
      page("", 200, request.path(), node);
    }
  }

  private Resolved resolve(List<String> path) {
    List<List<Dag>> steps = new ArrayList<>();
    Dag node = root;
    for (int i = 0; i < path.size() && node != null; i++) {
      steps.add(node.lookup(path.get(i)));
      node = node.entries().get(path.get(i));
    }
    return new Resolved(path, steps, node);
  }

  private void redirect(String kind, int status, String to) {
    Url expected = Url.of(url, to);
    accept(kind, status).with("Location", location -> Url.of(url, location).equals(expected));
  }

  /// Returns whether `_redirects` has determined the response.
  private boolean applyRules() {
    Resolved file = resolve(List.of("_redirects"));
    if (file.node() == null || isDenied(file) || file.node().all().anyMatch(this::isDenied)) {
      return false;
    }
    List<String> rules = facts.version().site.rules();
    if (rules.contains(DrawnSite.INVALID_RULE)) {
      accept("invalid rules", 500);
      return true;
    }
    for (String rule : rules) {
      String[] fields = (rule + " 301").split(" ", -1);
      Map<String, List<String>> values = match(segments(fields[0]));
      if (values != null) {
        applyRule(fields[1], Integer.parseInt(fields[2]), values);
        return true;
      }
    }
    return false;
  }

  /// Returns the segments of each placeholder, or null if the request's path does not match.
  private @Nullable Map<String, List<String>> match(List<String> from) {
    List<String> path = request.path();
    boolean splat = from.getLast().equals("*");
    if (splat ? path.size() < from.size() : path.size() != from.size()) {
      return null;
    }
    Map<String, List<String>> values = new HashMap<>();
    for (int i = 0; i < from.size(); i++) {
      if (from.get(i).equals("*")) {
        values.put("splat", path.subList(i, path.size()));
      } else if (from.get(i).startsWith(":")) {
        values.put(from.get(i).substring(1), List.of(path.get(i)));
      } else if (!from.get(i).equals(path.get(i))) {
        return null;
      }
    }
    return values;
  }

  private void applyRule(String to, int status, Map<String, List<String>> values) {
    UnaryOperator<String> fill =
        text ->
            PLACEHOLDER
                .matcher(text)
                .replaceAll(
                    name -> encode(values.getOrDefault(name.group(1), List.of())).substring(1));
    Url target = Url.of(url, fill.apply(to));
    if (status / 100 == 3) {
      Map<String, String> query = new LinkedHashMap<>(target.query());
      query.putAll(request.query());
      if (!to.startsWith("/")) {
        // Another host must not learn the signature.
        query.remove("access");
      }
      redirect(
          "rule redirect", status, target.origin() + encode(target.path()) + "?" + encode(query));
      return;
    }
    Resolved found = resolve(target.path());
    Dag node = found.node();
    boolean denied = isDenied(found);
    boolean outside = to.contains("..") || !startsWith(target.path(), scope);
    if (denied) {
      accept("denied target", 410);
    }
    if (outside || (node == null && !denied)) {
      accept(outside ? "target outside" : "target missing", status == 200 ? 404 : status);
    } else if (node != null && !denied) {
      page(status == 200 ? "rewritten " : "error ", status, target.path(), node);
    }
  }

  /// Expects a file, or a directory's index page or listing.
  private void page(String prefix, int status, List<String> path, Dag node) {
    Resolved index = resolve(append(path, "index.html"));
    if (!node.isDirectory()) {
      Expected file = bytes(prefix + "file", status, node, node.content(), true);
      if (path.getLast().endsWith(".html") && file.hasContent()) {
        file.withType("text/html");
        if (request.host() == Host.COMMON) {
          file.with(
              "Content-Security-Policy", p -> p.contains("sandbox") && !p.contains("same-origin"));
        }
      }
    } else if (index.node() == null) {
      listing(prefix, status, path, node);
    } else if (isDenied(index)) {
      accept("denied index", 410);
    } else {
      page(prefix + "index ", status, index.path(), index.node());
    }
  }

  private void listing(String prefix, int status, List<String> path, Dag node) {
    String base = request.encodedPath().replaceFirst("^(/ipfs/\\w+)?.*", "$1");
    String query = request.link() == null ? "" : "?access=" + request.query().get("access");
    List<String> links =
        node.entries().keySet().stream()
            .map(name -> base + encode(append(path, name)) + query)
            .toList();
    Expected listing = content(prefix + "listing", status, List.of(node));
    if (listing.hasContent()) {
      listing.withType("text/html").body = Expected.listing(url, links);
    }
    if (node.entity().anyMatch(this::isDenied)) {
      denyInside(listing, false);
    }
  }

  /// Expects a file or a raw block, or the requested range of it.
  private Expected bytes(String kind, int status, Dag node, byte[] all, boolean file) {
    long[] range = status == 200 ? range(all.length) : null;
    boolean partial =
        range != null
            && (request.header("If-Range").isEmpty() || matches("If-Range", List.of(node)));
    if (file && node.all().anyMatch(this::isDenied)) {
      accept("denied chunk", 410);
    }
    Expected whole = content(kind, status, List.of(node));
    if (!whole.hasContent()) {
      return whole;
    }
    int from = 0;
    int end = all.length;
    Expected expected = whole;
    if (partial && range != null) {
      // An empty representation has no range that a 206 could name.
      if (all.length > 0) {
        acceptable.remove(whole);
      }
      if (range.length == 0) {
        accept("unsatisfiable", 416).with("Content-Range", ("bytes */" + all.length)::equals);
      } else {
        from = (int) range[0];
        end = (int) range[1] + 1;
        expected = content(kind + " range", 206, List.of(node));
        expected.with(
            "Content-Range", "bytes %d-%d/%d".formatted(from, end - 1, all.length)::equals);
      }
    }
    int readable = file ? (int) Math.min(end, firstDenied(node, 0, from)) : end;
    expected.with("Content-Length", String.valueOf(end - from)::equals);
    expected.body = Expected.bytes(Arrays.copyOfRange(all, from, readable));
    expected.aborted = readable < end && request.method().equals("GET");
    return expected;
  }

  /// Returns the first satisfiable range, an empty array if there is none, or null if the header is
  /// absent or invalid.
  private long @Nullable [] range(long size) {
    String header = request.header("Range");
    if (!header.startsWith("bytes=")) {
      return null;
    }
    long[] first = {};
    for (String text : header.substring("bytes=".length()).split(", ?", -1)) {
      Matcher range = RANGE.matcher(text);
      if (!range.matches()) {
        return null;
      }
      boolean suffix = range.group(3) != null;
      long from = suffix ? Math.max(0, size - number(range.group(3))) : number(range.group(1));
      long to = suffix || range.group(2).isEmpty() ? Long.MAX_VALUE : number(range.group(2));
      if (to < from) {
        return null;
      }
      if (first.length == 0 && from < size) {
        first = new long[] {from, Math.min(to, size - 1)};
      }
    }
    return first;
  }

  private static long number(String digits) {
    return new BigInteger(digits).min(BigInteger.valueOf(Long.MAX_VALUE)).longValue();
  }

  /// Expects content, unless a precondition fails. Preconditions do not apply to error pages.
  private Expected content(String kind, int status, List<Dag> source) {
    if (status < 300 && !request.header("If-Match").isEmpty() && !matches("If-Match", source)) {
      return accept("precondition failed", 412);
    }
    if (status < 300 && matches("If-None-Match", source)) {
      return accept("not modified", 304);
    }
    Expected expected = accept(kind, status);
    expected.source = source;
    if (facts.restricted()) {
      expected.with("Cache-Control", value -> value.matches(".*(private|no-store).*"));
    } else if (request.host() == Host.SITE) {
      expected.with("Cache-Control", value -> value.matches(".*no-(cache|store).*"));
    }
    return expected.with("Last-Modified", date -> request.host() != Host.SITE || date.isEmpty());
  }

  /// Compares a precondition with the entity tag of some content. The tag is opaque: it is the same
  /// while the version is, and differs once the content does.
  private boolean matches(String header, List<Dag> source) {
    String value = request.header(header);
    Validator validator = request.validator();
    if (value.isEmpty() || validator == null) {
      return value.equals("*");
    }
    boolean strong = !header.equals("If-None-Match");
    return validator.source().equals(source) && !(strong && value.contains("W/"));
  }

  private void car(Resolved found, Dag node) {
    List<Part> parts = new ArrayList<>();
    found.steps().stream()
        .skip(scope.size())
        .flatMap(List::stream)
        .forEach(block -> parts.add(new Part(block, request.path())));
    String bytes = request.query().get("entity-bytes");
    String[] bounds = Objects.requireNonNullElse(bytes, "0:*").split(":", -1);
    long from = Long.parseLong(bounds[0]);
    long to = bounds[1].equals("*") ? Long.MAX_VALUE : Long.parseLong(bounds[1]);
    if (from > to && (from < 0) == (to < 0)) {
      accept("entity bytes invalid", 400);
      return;
    }
    String depth = request.query().getOrDefault("dag-scope", bytes == null ? "all" : "entity");
    if (depth.equals("all")) {
      collect(node, request.path(), parts);
    } else {
      Stream<Dag> blocks =
          depth.equals("block")
              ? Stream.of(node)
              : bytes == null || node.isDirectory()
                  ? node.entity()
                  : covering(node, from, to).stream();
      blocks.forEach(block -> parts.add(new Part(block, request.path())));
    }
    boolean duplicates =
        "y".equals(request.query().get("car-dups")) || request.header("Accept").endsWith("dups=y");
    Set<String> sent = new HashSet<>();
    byte[] sections =
        Dag.join(
            parts.stream()
                .takeWhile(part -> !isDenied(part))
                .map(Part::block)
                .filter(block -> !block.isInline() && (sent.add(block.cid()) || duplicates))
                .map(block -> block.section(block == root && url.contains(root.cidV1())))
                .toArray(byte[][]::new));
    Expected car = content("car", 200, parts.stream().map(Part::block).toList());
    if (car.hasContent()) {
      car.withType(type("car"))
          .with("Content-Type", t -> t.contains(duplicates ? "dups=y" : "dups=n"));
      car.body = Expected.car(sections);
    }
    if (parts.stream().anyMatch(this::isDenied)) {
      denyInside(car, sections.length < EARLY_BYTES);
    }
  }

  private List<Dag> covering(Dag file, long first, long last) {
    long from = first < 0 ? Math.max(0, file.size + first) : first;
    long to = last < 0 ? file.size + last : last;
    if (from <= to && from < file.size) {
      return file.covering(from, to);
    }
    accept("entity bytes outside", 400);
    return List.of(file);
  }

  /// Adds all blocks below a file, directory or shard, in depth-first order.
  private static void collect(Dag node, List<String> path, List<Part> parts) {
    parts.add(new Part(node, path));
    Map<Dag, String> names = new HashMap<>();
    node.entries().forEach((name, entry) -> names.put(entry, name));
    for (Dag child : node.children) {
      collect(child, names.containsKey(child) ? append(path, names.get(child)) : path, parts);
    }
  }

  private void tar(Dag node) {
    List<Part> parts = new ArrayList<>();
    collect(node, request.path(), parts);
    Map<String, byte[]> entries = new HashMap<>();
    addEntries(node, request.path(), "", entries);
    Expected tar = content("tar", 200, List.of(node));
    if (tar.hasContent()) {
      tar.withType(type("tar")).body = Expected.tar(entries);
    }
    if (parts.stream().anyMatch(this::isDenied)) {
      // The order of the entries is open, so only a small archive is certainly denied early.
      denyInside(
          tar,
          parts.stream().mapToInt(part -> part.block().block.length + 2048).sum() < EARLY_BYTES);
    }
  }

  private void addEntries(Dag node, List<String> path, String name, Map<String, byte[]> entries) {
    if (isDenied(new Part(node, path))) {
      return;
    }
    if (node.isDirectory()) {
      entries.put(name + "/", new byte[0]);
      node.entries()
          .forEach(
              (child, entry) ->
                  addEntries(entry, append(path, child), name + "/" + child, entries));
    } else {
      entries.put(
          name, Arrays.copyOf(node.content(), (int) Math.min(node.size, firstDenied(node, 0, 0))));
    }
  }

  /// Adjusts the expectation for a generated body that contains something denied.
  private void denyInside(Expected generated, boolean early) {
    accept("denied inside", 410);
    if (generated.hasContent() && early) {
      acceptable.remove(generated);
    } else if (generated.hasContent()) {
      generated.aborted = request.method().equals("GET");
    }
  }

  /// Returns the offset of the first denied byte of a file at or after `from`.
  ///
  /// @param start the offset of the node in the file
  private long firstDenied(Dag node, long start, long from) {
    if (isDenied(node) && start + node.size > from) {
      return Math.max(start, from);
    }
    long first = Long.MAX_VALUE;
    long offset = start;
    for (Dag child : node.children) {
      first = Math.min(first, firstDenied(child, offset, from));
      offset += child.size;
    }
    return first;
  }

  private boolean isDenied(Dag block) {
    return facts.denylist().stream().anyMatch(rule -> rule.denies(block));
  }

  private boolean isDenied(List<String> path) {
    return facts.denylist().stream().anyMatch(rule -> rule.denies(root, path));
  }

  private boolean isDenied(Part part) {
    return isDenied(part.block()) || isDenied(part.path());
  }

  private boolean isDenied(Resolved found) {
    return isDenied(found.path())
        || found.steps().stream().flatMap(List::stream).anyMatch(this::isDenied)
        || (found.node() != null && isDenied(found.node()));
  }

  private static String type(String format) {
    return DrawnRequest.MEDIA_TYPES.getOrDefault(format, "");
  }

  private static List<String> segments(String path) {
    return List.of(path.substring(1).split("/", -1));
  }

  static boolean startsWith(List<String> path, List<String> prefix) {
    return path.size() >= prefix.size() && path.subList(0, prefix.size()).equals(prefix);
  }
}
