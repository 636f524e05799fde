package dev.pinfold.http;

import dev.pinfold.http.limit.BodyLimit;

/// The declaration of a route.
/// @param name a method and a path pattern, such as `GET /pins/{cid}`, or [#ANY]
public record Route(String name, Access access, ForwardingPolicy forwarding, BodyLimit body) {

  /// The name of the route that receives every request that matches no other route.
  public static final String ANY = "* *";
}
