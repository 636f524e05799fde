/// Judges the health of pins, and counts and lists them by health. This package only reads the
/// store: it does not repair pins, and does not decide which peers are live.
@NullMarked
package dev.pinfold.pins.health;

import org.jspecify.annotations.NullMarked;
