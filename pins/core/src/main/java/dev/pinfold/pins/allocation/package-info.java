/// Chooses the peers of a pin from a snapshot of the fleet.
///
/// This package reads and writes no pins.
@NullMarked
package dev.pinfold.pins.allocation;

import org.jspecify.annotations.NullMarked;
