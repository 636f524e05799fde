package dev.pinfold.node.relay;

import java.util.regex.Pattern;

/// Classifies a request by whether a follower may serve it and whether it may be retried.
enum ForwardingPolicy {
  /// A read that a follower can serve.
  FOLLOWER,
  /// The request is idempotent and may be retried as is.
  AGAIN,
  /// The request may be retried under an operation ID, which identifies its first outcome.
  OPERATION,
  /// The request is never retried once it may have taken effect.
  ONCE;

  private static final Pattern OF_FOLLOWERS =
      anyOf(
          """
          cluster (GET|HEAD) /(pins|allocations)(/\\w+)?
          pinning (GET|HEAD) /pins(/[^/]+)?
          admin (GET|HEAD) /v1/(export|state|events|pins(/.+)?|owners/[^/]+/pins/\\w+)
          """);

  private static final Pattern WITH_OPERATIONS =
      anyOf(
          """
          cluster (POST|DELETE) /pins/(?!recover$)(\\w+|(ipfs|ipns|ipld)/.+)
          pinning (POST|DELETE) /pins(/[^/]+)?
          admin (PUT|DELETE) /v1/owners/[^/]+/pins/\\w+
          ipfs-proxy POST /api/v0/pin/(add|rm)(/\\w+)?
          """);

  private static final Pattern HARMLESS =
      anyOf(
          """
          (cluster|pinning|admin) (GET|HEAD|OPTIONS) .*
          cluster POST /token
          pinning POST /bulk/statuses
          admin POST /v1/owners/[^/]+/bulk/status
          admin PUT /v1/peers/[^/]+
          admin POST /v1/peers/[^/]+/(acks|drift)
          admin POST /v1/feeds/.*
          admin \\w+ /v1/session
          admin POST /v1/jobs/\\w+/stop
          admin \\w+ /v1/cluster/.*
          ipfs-proxy POST /api/v0/pin/ls(/\\w+)?
          """);

  private static Pattern anyOf(String lines) {
    return Pattern.compile(String.join("|", lines.lines().toList()));
  }

  static ForwardingPolicy of(String api, String method, String rawPath) {
    String request = api + " " + method + " " + rawPath;
    if (WITH_OPERATIONS.matcher(request).matches()) {
      return OPERATION;
    }
    if (OF_FOLLOWERS.matcher(request).matches()) {
      return FOLLOWER;
    }
    return HARMLESS.matcher(request).matches() ? AGAIN : ONCE;
  }
}
