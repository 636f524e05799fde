package dev.pinfold.node.relay;

import dev.pinfold.http.Api;
import dev.pinfold.http.transport.Transport;
import org.jspecify.annotations.Nullable;

/// A request that this member has received.
/// @param api the API that received it
/// @param operation the idempotency ID shared by all attempts; null if the route supports none
/// @param resumed whether an earlier attempt may have had an effect, so that an overloaded leader
///     must not report the request as not started
record Call(
    Api api, Transport client, ReplayableBody body, @Nullable String operation, boolean resumed) {

  Call resume() {
    return new Call(api, client, body, operation, true);
  }
}
