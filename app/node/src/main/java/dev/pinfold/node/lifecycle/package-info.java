/// Shutdown order and readiness, which every component of a server registers with.
@NullMarked
package dev.pinfold.node.lifecycle;

import org.jspecify.annotations.NullMarked;
