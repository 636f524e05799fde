/// Real systems as processes on this machine's own address.
@NullMarked
package dev.pinfold.systems;

import org.jspecify.annotations.NullMarked;
