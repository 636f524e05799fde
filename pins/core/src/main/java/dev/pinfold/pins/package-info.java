/// The storage interfaces for pins, and the commands and outcomes that they exchange. This package
/// does not depend on HTTP.
@NullMarked
package dev.pinfold.pins;

import org.jspecify.annotations.NullMarked;
