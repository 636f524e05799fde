/// The agent, a process that runs next to an IPFS daemon. It fetches its peer's work from the
/// Pinfold server, executes it through the Kubo RPC API, and acknowledges the results.
///
/// The agent stores nothing on disk and knows nothing about the server's storage. The server's
/// queue is the source of truth for pending work, and the daemon's pin set for what is pinned.
@NullMarked
package dev.pinfold.agent;

import org.jspecify.annotations.NullMarked;
