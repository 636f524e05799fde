/// Tests of the shared mechanisms of background work, on the embedded store.
@NullMarked
package dev.pinfold.pins.background;

import org.jspecify.annotations.NullMarked;
