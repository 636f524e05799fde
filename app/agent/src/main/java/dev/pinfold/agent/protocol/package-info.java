/// The messages and the client of the agent protocol, which `app/agent/PROTOCOL.md` specifies. This
/// package does not call the daemon.
@NullMarked
package dev.pinfold.agent.protocol;

import org.jspecify.annotations.NullMarked;
