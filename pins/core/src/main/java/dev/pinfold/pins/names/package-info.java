/// The stored records of tracked IPNS and DNSLink names, and the pure rules for their versions.
///
/// This package resolves no names and writes no pins.
@NullMarked
package dev.pinfold.pins.names;

import org.jspecify.annotations.NullMarked;
