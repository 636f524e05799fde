/// The state of each peer's host: its enrollment, its daemon and its confirmed replicas.
///
/// This package does not track liveness, which `Peers` does.
@NullMarked
package dev.pinfold.pins.hosts;

import org.jspecify.annotations.NullMarked;
