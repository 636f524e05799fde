package dev.pinfold.http;

import dev.pinfold.http.transport.Transport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Maps a method and path to a [Handler]. [Routes#bind] creates a router.
/// If patterns overlap, literal segments win over parameters, and parameters over `{name...}`.
public final class Router {

  /// A router without routes.
  public static final Router EMPTY = new Router(List.of());

  record Target(Route route, Handler handler) {}

  private record Entry(PathPattern pattern, Map<String, Target> targets) {}

  private final List<Target> targets;
  private final List<Entry> entries = new ArrayList<>();
  private final @Nullable Target otherwise;

  Router(List<Target> targets) {
    this.targets = targets;
    Map<String, Target> named = new HashMap<>();
    for (Target target : targets) {
      if (named.put(target.route().name(), target) != null) {
        throw new IllegalArgumentException("Duplicate route: " + target.route().name());
      }
    }
    this.otherwise = named.remove(Route.ANY);
    Map<PathPattern, Map<String, Target>> byPattern = new TreeMap<>();
    named.forEach(
        (name, target) -> {
          int space = name.indexOf(' ');
          byPattern
              .computeIfAbsent(new PathPattern(name.substring(space + 1)), _ -> new HashMap<>())
              .put(name.substring(0, space), target);
        });
    byPattern.forEach((pattern, methods) -> entries.add(new Entry(pattern, methods)));
  }

  /// Returns a router with the routes of both routers.
  public Router and(Router other) {
    return new Router(Stream.concat(targets.stream(), other.targets.stream()).toList());
  }

  /// Returns a router with only the routes that satisfy a condition.
  public Router only(Predicate<Route> condition) {
    return new Router(targets.stream().filter(target -> condition.test(target.route())).toList());
  }

  /// Returns a router that finds routes but does not serve them.
  static Router matching(List<Route> routes) {
    return new Router(routes.stream().map(route -> new Target(route, _ -> {})).toList());
  }

  /// Returns the routes that this router serves.
  public List<Route> routes() {
    return targets.stream().map(Target::route).toList();
  }

  /// Returns a function that finds the forwarding policy of a request. A write that matches no
  /// route is never retried, because a leader that runs a later release may serve it.
  public static Function<Transport, ForwardingPolicy> policies(List<Route> routes) {
    Router router = matching(routes);
    return request -> {
      if (router.find(request) instanceof Found.Match match) {
        return match.route().forwarding();
      }
      return switch (request.method()) {
        case "GET", "HEAD", "OPTIONS" -> ForwardingPolicy.RETRY;
        default -> ForwardingPolicy.ONCE;
      };
    };
  }

  /// Returns whether a catch-all handler receives all other requests, including CORS preflights.
  boolean takesAll() {
    return otherwise != null;
  }

  /// The result of routing a request.
  sealed interface Found {

    /// A matching route.
    record Match(PathMatch path, Route route, Handler handler) implements Found {}

    /// The path matches, but not the method.
    record OtherMethods(String pattern, String allow) implements Found {}

    /// No route matches.
    record Nothing() implements Found {}
  }

  /// Returns the pattern that matches a request's path under any method, or null.
  @Nullable String pattern(Transport request) {
    return switch (entries.isEmpty() ? new Found.Nothing() : find(request)) {
      case Found.Match match -> match.path().pattern();
      case Found.OtherMethods other -> other.pattern();
      case Found.Nothing _ -> null;
    };
  }

  Found find(Transport request) {
    List<String> segments = segments(request.rawPath());
    return segments == null ? new Found.Nothing() : find(request.method(), segments);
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
          return new Found.Match(match, target.route(), target.handler());
        }
        pattern = pattern.isEmpty() ? match.pattern() : pattern;
        allowed.addAll(entry.targets().keySet());
      }
    }
    if (otherwise != null) {
      return new Found.Match(PathMatch.NONE, otherwise.route(), otherwise.handler());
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
}
