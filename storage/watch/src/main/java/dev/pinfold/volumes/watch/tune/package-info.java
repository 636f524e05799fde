/// Proposes property changes from measurements, applies them on request, and reverts those that do
/// not help.
@NullMarked
package dev.pinfold.volumes.watch.tune;

import org.jspecify.annotations.NullMarked;
