/// Manages the peers' disk space: pins that wait for it, scheduled garbage collection and the
/// forecast. The allocator chooses peers, and each agent guards its own disk.
@NullMarked
package dev.pinfold.pins.space;

import org.jspecify.annotations.NullMarked;
