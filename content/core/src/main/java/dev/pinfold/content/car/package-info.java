/// Reads CAR files as streams. This package stores no blocks.
@NullMarked
package dev.pinfold.content.car;

import org.jspecify.annotations.NullMarked;
