/// The state that an agent's tasks share: options, counters, unsent results, and the availability
/// of the server and the daemon. This package changes no pins.
@NullMarked
package dev.pinfold.agent.session;

import org.jspecify.annotations.NullMarked;
