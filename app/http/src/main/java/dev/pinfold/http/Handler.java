package dev.pinfold.http;

/// Handles the requests of one route. Each request has its own virtual thread, so a handler may
/// block.
/// An exception thrown before the response starts becomes an error response in the API's format.
@FunctionalInterface
public interface Handler {

  /// Responds exactly once, with [Exchange#answer], [Exchange#empty] or [Exchange#stream].
  void handle(Exchange exchange);
}
