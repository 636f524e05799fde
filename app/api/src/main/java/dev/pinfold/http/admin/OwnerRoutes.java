package dev.pinfold.http.admin;

import dev.pinfold.http.Access;
import dev.pinfold.http.Greeting;
import dev.pinfold.http.Route;
import dev.pinfold.http.transport.Transport;

/// Selects the part of the admin API that the public port serves: the console, and the routes that
/// accept an owner's token or a secret URL.
public final class OwnerRoutes {

  private OwnerRoutes() {}

  /// Returns whether the public port serves a route of the admin API.
  public static boolean includes(Route route) {
    return route.access().admitsOwners()
        || route.access() == Access.URL_SECRET
        || route.name().equals("OPTIONS /v1/uploads")
        || route.name().equals("GET /")
        || route.name().startsWith("GET /console/");
  }

  /// Returns whether a request to the public port is for these routes, and not for the Pinning
  /// Service API.
  public static boolean receives(Transport request) {
    String path = request.rawPath();
    return path.startsWith("/v1/")
        || path.startsWith("/console/")
        || (path.equals("/") && Greeting.acceptsHtml(request.header("Accept")));
  }
}
