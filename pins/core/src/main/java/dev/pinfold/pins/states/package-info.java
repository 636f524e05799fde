/// The state of a request as users see it, and the lists and counts by that state.
@NullMarked
package dev.pinfold.pins.states;

import org.jspecify.annotations.NullMarked;
