/// The checks of `pinfold doctor`, which work both before a server starts and while it runs.
/// This package prints nothing and changes nothing.
@NullMarked
package dev.pinfold.node.doctor;

import org.jspecify.annotations.NullMarked;
