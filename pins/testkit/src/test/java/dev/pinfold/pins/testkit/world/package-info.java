/// Deterministic simulations of the service with its peers and owners.
@NullMarked
package dev.pinfold.pins.testkit.world;

import org.jspecify.annotations.NullMarked;
