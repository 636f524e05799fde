package dev.pinfold.http;

import dev.pinfold.http.limit.BodyLimit;

/// Collects the routes of a test for which permissions and forwarding do not matter.
public final class TestRoutes {

  private Routes<TestRoutes> routes = new Routes<>();

  private TestRoutes add(String name, Access access, Handler handler) {
    return add(name, access, BodyLimit.CONFIGURED, handler);
  }

  private TestRoutes add(String name, Access access, BodyLimit body, Handler handler) {
    routes = routes.add(name, access, ForwardingPolicy.ONCE, body, _ -> handler);
    return this;
  }

  public TestRoutes get(String pattern, Handler handler) {
    return add("GET " + pattern, Access.ADMINISTER, handler);
  }

  public TestRoutes openGet(String pattern, Handler handler) {
    return add("GET " + pattern, Access.OPEN, handler);
  }

  public TestRoutes post(String pattern, Handler handler) {
    return add("POST " + pattern, Access.ADMINISTER, handler);
  }

  public TestRoutes post(String pattern, BodyLimit body, Handler handler) {
    return add("POST " + pattern, Access.ADMINISTER, body, handler);
  }

  public TestRoutes put(String pattern, Handler handler) {
    return add("PUT " + pattern, Access.ADMINISTER, handler);
  }

  public TestRoutes delete(String pattern, Handler handler) {
    return add("DELETE " + pattern, Access.ADMINISTER, handler);
  }

  public TestRoutes otherwise(Handler handler) {
    return add(Route.ANY, Access.ADMINISTER, handler);
  }

  public Router build() {
    return routes.bind(this);
  }
}
