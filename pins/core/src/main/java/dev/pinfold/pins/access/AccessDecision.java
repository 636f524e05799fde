package dev.pinfold.pins.access;

import dev.pinfold.model.Pin;
import java.time.Duration;
import java.util.List;

/// The result of [GatewayAccess#admit].
public sealed interface AccessDecision {

  /// Permits a response.
  ///
  /// @param pins the abridged pins with the root's multihash; empty for any other block
  /// @param payer the owner's number, or 0 if nobody pays
  /// @param restricted whether the grant depends on credentials, so that no cache may store the
  ///     response
  /// @param wholeDag whether the payer has pinned everything below the root
  /// @param bytesPerSecond the payer's rate limit; 0 for none
  record Grant(List<Pin> pins, int payer, boolean restricted, boolean wholeDag, long bytesPerSecond)
      implements AccessDecision {}

  /// Rejects a request.
  ///
  /// @param retryAfter zero unless a limit is the reason
  record Refusal(Reason reason, Duration retryAfter) implements AccessDecision {}

  /// The reason for a refusal, with its HTTP status and a message for the reader.
  enum Reason {
    NOT_PINNED(404, "this gateway does not serve the requested content"),
    CREDENTIALS_MISSING(401, "this content requires a token or a signed link"),
    CREDENTIALS_INVALID(403, "the token or link is expired, revoked or not valid for this content"),
    QUOTA_EXCEEDED(429, "the owner of this content has used up the monthly egress quota"),
    RATE_EXCEEDED(429, "the owner of this content has reached the egress rate limit; retry later");

    private final int status;
    private final String message;

    Reason(int status, String message) {
      this.status = status;
      this.message = message;
    }

    public int status() {
      return status;
    }

    public String message() {
      return message;
    }
  }
}
