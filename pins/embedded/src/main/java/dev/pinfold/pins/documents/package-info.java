/// The pin store on the embedded document engine: its documents, indexes and counters.
///
/// This package persists the changes that the pin rules compute and makes no decisions of its own.
@NullMarked
package dev.pinfold.pins.documents;

import org.jspecify.annotations.NullMarked;
