/// Decides who may read content through the gateway and who pays, and counts the bytes sent. It
/// neither speaks HTTP nor applies the denylist.
@NullMarked
package dev.pinfold.pins.access;

import org.jspecify.annotations.NullMarked;
