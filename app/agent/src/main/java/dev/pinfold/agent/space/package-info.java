/// Measures the daemon's disk, and shares its free space among the running fetches. The server
/// decides what happens to a pin that does not fit.
@NullMarked
package dev.pinfold.agent.space;

import org.jspecify.annotations.NullMarked;
