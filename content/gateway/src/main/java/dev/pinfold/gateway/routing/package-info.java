/// The Delegated Routing V1 HTTP API, which tells IPFS clients where pinned content is. This
/// package does not decide which content is public, and announces nothing to the DHT.
@NullMarked
package dev.pinfold.gateway.routing;

import org.jspecify.annotations.NullMarked;
