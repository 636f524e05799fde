/// The state machine of a pin, as pure functions without clock, randomness or I/O.
@NullMarked
package dev.pinfold.pins.rules;

import org.jspecify.annotations.NullMarked;
