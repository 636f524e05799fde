/// The value types of pins: CIDs, addresses, options, requests and placements. This package does no
/// I/O, starts no threads and reads no clock.
@NullMarked
package dev.pinfold.model;

import org.jspecify.annotations.NullMarked;
