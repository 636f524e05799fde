/// Brings a request from the member that took it to the one that answers it, and again where a
/// leader went before it had answered.
@NullMarked
package dev.pinfold.node.relay;

import org.jspecify.annotations.NullMarked;
