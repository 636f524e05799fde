/// Decides whether a server may delete data by its wall clock. It deletes nothing itself.
@NullMarked
package dev.pinfold.pins.clock;

import org.jspecify.annotations.NullMarked;
