/// Runs real external systems as local processes on the loopback address.
@NullMarked
package dev.pinfold.systems;

import org.jspecify.annotations.NullMarked;
