package dev.pinfold.http;

import dev.pinfold.http.auth.Right;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Maps a method and path pattern to a [Handler].
///
/// ```java
/// Router.builder()
///     .get("/pins", this::list)
///     .post("/pins/{cid}", this::pin)
///     .post("/pins/{keyType:ipfs|ipns|ipld}/{path...}", this::pinPath)
///     .openGet("/health", exchange -> exchange.empty(204))
///     .build();
/// ```
///
/// If patterns overlap, literal segments win over parameters, and parameters over `{name...}`.
public final class Router {

  private record Target(Handler handler, Right needs) {}

  private record Entry(PathPattern pattern, Map<String, Target> targets) {}

  private final List<Entry> entries;
  private final @Nullable Handler otherwise;

  private Router(Map<PathPattern, Map<String, Target>> routes, @Nullable Handler otherwise) {
    this.otherwise = otherwise;
    List<Entry> ordered = new ArrayList<>();
    routes.forEach((pattern, targets) -> ordered.add(new Entry(pattern, Map.copyOf(targets))));
    entries = Collections.unmodifiableList(ordered);
  }

  /// Returns a builder whose routes, except open ones, require the highest permission.
  public static Builder builder() {
    return new Builder(null);
  }

  /// Returns a builder whose routes require the permissions in a table.
  /// @param rights the permission per route, such as `GET /pins/{cid}`
  public static Builder builder(Map<String, Right> rights) {
    return new Builder(rights);
  }

  /// Returns each route, such as `GET /pins/{cid}`, with its required permission.
  public SortedMap<String, Right> routes() {
    SortedMap<String, Right> routes = new TreeMap<>();
    for (Entry entry : entries) {
      entry
          .targets()
          .forEach(
              (method, target) ->
                  routes.put(method + " " + entry.pattern().text(), target.needs()));
    }
    return routes;
  }

  /// Returns whether a catch-all handler receives all other requests, including CORS preflights.
  boolean takesAll() {
    return otherwise != null;
  }

  /// The result of routing a request.
  sealed interface Found {

    /// A matching route.
    record Route(PathMatch match, Handler handler, Right needs) implements Found {}

    /// The path matches, but not the method.
    record OtherMethods(String pattern, String allow) implements Found {}

    /// No route matches.
    record Nothing() implements Found {}
  }

  /// @param segments the decoded path segments
  Found find(String method, List<String> segments) {
    TreeSet<String> allowed = new TreeSet<>();
    String pattern = "";
    for (Entry entry : entries) {
      PathMatch match = entry.pattern().match(segments);
      if (match != null) {
        Target target = target(entry, method);
        if (target != null) {
          return new Found.Route(match, target.handler(), target.needs());
        }
        pattern = pattern.isEmpty() ? match.pattern() : pattern;
        allowed.addAll(entry.targets().keySet());
      }
    }
    if (otherwise != null) {
      return new Found.Route(PathMatch.NONE, otherwise, Right.ADMINISTER);
    }
    if (allowed.isEmpty()) {
      return new Found.Nothing();
    }
    if (allowed.contains("GET")) {
      allowed.add("HEAD");
    }
    return new Found.OtherMethods(pattern, String.join(", ", allowed));
  }

  private static @Nullable Target target(Entry entry, String method) {
    Target target = entry.targets().get(method);
    return target == null && method.equals("HEAD") ? entry.targets().get("GET") : target;
  }

  /// The decoded segments of a path, or null if an escape in it is malformed.
  static @Nullable List<String> segments(String rawPath) {
    List<String> segments = new ArrayList<>();
    for (String segment : rawPath.substring(1).split("/", -1)) {
      String decoded = PercentCode.decode(segment, PercentCode.Plus.IS_PLUS);
      if (decoded == null) {
        return null;
      }
      segments.add(decoded);
    }
    return segments;
  }

  /// Collects routes.
  public static final class Builder {

    private final Map<PathPattern, Map<String, Target>> routes = new TreeMap<>();
    private @Nullable Handler otherwise;

    private final @Nullable Map<String, Right> rights;

    private Builder(@Nullable Map<String, Right> rights) {
      this.rights = rights;
    }

    /// Adds a route for GET and HEAD.
    public Builder get(String pattern, Handler handler) {
      return add("GET", pattern, handler, Right.ADMINISTER);
    }

    /// Adds a POST route.
    public Builder post(String pattern, Handler handler) {
      return add("POST", pattern, handler, Right.ADMINISTER);
    }

    /// Adds a PUT route.
    public Builder put(String pattern, Handler handler) {
      return add("PUT", pattern, handler, Right.ADMINISTER);
    }

    /// Adds a PATCH route.
    public Builder patch(String pattern, Handler handler) {
      return add("PATCH", pattern, handler, Right.ADMINISTER);
    }

    /// Adds a DELETE route.
    public Builder delete(String pattern, Handler handler) {
      return add("DELETE", pattern, handler, Right.ADMINISTER);
    }

    /// Adds a route for GET and HEAD that needs no authentication.
    public Builder openGet(String pattern, Handler handler) {
      return add("GET", pattern, handler, Right.NONE);
    }

    /// Sets the handler for all requests that match no other route.
    public Builder otherwise(Handler handler) {
      otherwise = handler;
      return this;
    }

    private Builder add(String method, String pattern, Handler handler, Right byDefault) {
      Right needs = rights == null ? byDefault : rights.get(method + " " + pattern);
      if (needs == null || (needs == Right.NONE) != (byDefault == Right.NONE)) {
        throw new IllegalArgumentException(
            "The permission table has " + needs + " for " + method + " " + pattern);
      }
      Map<String, Target> targets =
          routes.computeIfAbsent(new PathPattern(pattern), p -> new HashMap<>());
      if (targets.put(method, new Target(handler, needs)) != null) {
        throw new IllegalArgumentException("Duplicate route: " + method + " " + pattern);
      }
      return this;
    }

    /// Builds the router.
    public Router build() {
      return new Router(routes, otherwise);
    }
  }
}
