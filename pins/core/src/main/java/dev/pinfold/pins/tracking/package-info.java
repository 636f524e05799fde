/// Resolves tracked names periodically, and creates and removes the requests of their versions.
///
/// This package contacts no daemon: the server supplies a `NameResolver`.
@NullMarked
package dev.pinfold.pins.tracking;

import org.jspecify.annotations.NullMarked;
