/// Tests of the value types of pins.
@NullMarked
package dev.pinfold.model;

import org.jspecify.annotations.NullMarked;
