/// The project's own explicit-state model checker. It enumerates all reachable states and checks
/// safety and liveness properties.
///
/// Its state counts are compared with those of the external checkers in `tool`.
@NullMarked
package dev.pinfold.verify.explore;

import org.jspecify.annotations.NullMarked;
