package dev.pinfold.http;

/// Determines which cluster member may serve a route, and whether a request is retried after a
/// failover.
public enum ForwardingPolicy {
  /// A read that a follower may serve, and that may be retried.
  FOLLOWER,
  /// The request is idempotent and may be retried as is.
  RETRY,
  /// The request may be retried under its [operation ID][Exchange#operationId]. The handler must
  /// apply each operation once and repeat its first outcome.
  OPERATION,
  /// The request is never retried once it may have taken effect.
  ONCE
}
