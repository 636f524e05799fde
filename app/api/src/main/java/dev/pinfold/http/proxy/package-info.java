/// IPFS Cluster's IPFS proxy: Kubo's RPC API, with the cluster's pins in place of the daemon's.
/// Commands that do not concern pins are forwarded to a daemon unchanged.
@NullMarked
package dev.pinfold.http.proxy;

import org.jspecify.annotations.NullMarked;
