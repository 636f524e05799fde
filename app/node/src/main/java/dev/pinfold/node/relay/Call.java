package dev.pinfold.node.relay;

import dev.pinfold.http.Api;
import dev.pinfold.http.Transport;
import org.jspecify.annotations.Nullable;

/// A request that this member has taken.
///
/// @param api the one that took it
/// @param operation the id under which all tries are one; null if its route takes none
record Call(Api api, Transport client, KeptBody body, @Nullable String operation) {}
