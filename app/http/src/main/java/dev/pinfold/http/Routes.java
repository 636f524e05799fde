package dev.pinfold.http;

import dev.pinfold.http.limit.BodyLimit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// An immutable table that declares each route once, with its access level, forwarding policy, body
/// limit and handler.
///
/// ```java
/// static final Routes<PinApi> ROUTES =
///     new Routes<PinApi>()
///         .add("GET /pins", READ, FOLLOWER, api -> api::list)
///         .add("POST /pins/{cid}", PIN, OPERATION, kib(16), api -> api::pin);
/// ```
///
/// A table is a constant, because a cluster member must forward requests even while it has no
/// store to build handlers on.
/// @param <T> the object that provides the handlers
public final class Routes<T> {

  private final Map<Route, Function<T, Handler>> table = new LinkedHashMap<>();

  /// Returns this table with one more GET route, which also serves HEAD and ignores any body.
  /// @throws IllegalArgumentException for any other method, which must declare a body limit
  public Routes<T> add(
      String name, Access access, ForwardingPolicy forwarding, Function<T, Handler> handler) {
    if (!name.startsWith("GET ")) {
      throw new IllegalArgumentException("The route declares no body limit: " + name);
    }
    return add(name, access, forwarding, BodyLimit.NONE, handler);
  }

  /// Returns this table with one more route.
  /// @param name see [Route#name]
  public Routes<T> add(
      String name,
      Access access,
      ForwardingPolicy policy,
      BodyLimit body,
      Function<T, Handler> of) {
    Routes<T> longer = new Routes<>();
    longer.table.putAll(table);
    if (longer.table.put(new Route(name, access, policy, body), of) != null) {
      throw new IllegalArgumentException("Duplicate route: " + name);
    }
    return longer;
  }

  /// Returns this table followed by other routes.
  public Routes<T> and(Routes<T> more) {
    Routes<T> longer = this;
    for (Map.Entry<Route, Function<T, Handler>> entry : more.table.entrySet()) {
      Route route = entry.getKey();
      longer =
          longer.add(
              route.name(), route.access(), route.forwarding(), route.body(), entry.getValue());
    }
    return longer;
  }

  /// Returns the same routes for an object that contains a `T`.
  public <U> Routes<U> within(Function<U, T> component) {
    Routes<U> outer = new Routes<>();
    table.forEach((route, handler) -> outer.table.put(route, handler.compose(component)));
    return outer;
  }

  /// Returns the routes in the order of their declaration.
  public List<Route> declared() {
    return List.copyOf(table.keySet());
  }

  /// Returns a router that serves these routes with the handlers of `target`.
  /// @throws IllegalArgumentException if a pattern is malformed or a route is declared twice
  public Router bind(T target) {
    return new Router(
        table.entrySet().stream()
            .map(entry -> new Router.Target(entry.getKey(), entry.getValue().apply(target)))
            .toList());
  }
}
