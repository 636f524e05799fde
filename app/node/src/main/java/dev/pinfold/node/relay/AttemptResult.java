package dev.pinfold.node.relay;

/// The result of one attempt to serve a request.
enum AttemptResult {
  /// The client received a response, possibly truncated.
  ANSWERED,
  /// The request had no effect.
  UNTOUCHED,
  /// The request may have taken effect.
  UNKNOWN
}
